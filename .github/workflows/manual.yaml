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
      - uses: actions/upload-pages-artifact@v4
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
        uses: actions/deploy-pages@v4
