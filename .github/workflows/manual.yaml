# Publishes the pages of `docs` as a site with search, on GitHub Pages.
name: manual
on:
  push:
    branches: [main]
    paths: ["docs/**", ".github/workflows/manual.yaml"]
  workflow_dispatch:

permissions:
  contents: read

concurrency: manual

jobs:
  build:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - run: cargo install --locked mdbook --version 0.5.2
      - run: mdbook build docs
        env:
          # The page for a wrong address finds its style sheets and links below this path.
          MDBOOK_OUTPUT__HTML__SITE_URL: /${{ github.event.repository.name }}/
          MDBOOK_OUTPUT__HTML__GIT_REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
      - uses: actions/upload-pages-artifact@v5
        with:
          path: target/manual

  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
