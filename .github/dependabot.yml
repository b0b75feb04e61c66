version: 2
updates:
  - package-ecosystem: cargo
    directory: /
    schedule: { interval: monthly }
    groups:
      # One pull request for all compatible versions, because each one runs an hour of tests.
      compatible:
        update-types: [minor, patch]
    # Cargo.toml says why these stay behind.
    ignore:
      - dependency-name: idna_adapter
        versions: [">= 1.2"]
      - dependency-name: jiff*
        versions: [">= 1"]

  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
    groups:
      actions:
        patterns: ["*"]
