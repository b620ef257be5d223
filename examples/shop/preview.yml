# A preview for every pull request. Copy this to .github/workflows/, and adjust `env` and the file's
# name. It has been checked with actionlint, but it hasn't run on GitHub yet.
name: Preview

# Never use pull_request_target, which would run a fork's code with your rights.
on:
  pull_request:
    types: [opened, reopened, synchronize, closed]

# One run at a time, so that `down` can't overtake `up`.
concurrency: preview-${{ github.event.pull_request.number }}

permissions:
  contents: read
  id-token: write
  packages: write

# Scripts only get values through variables, so that no value can become a command.
env:
  WINDLASS_URL: https://windlass.example.com
  IMAGE: ghcr.io/acme/shop
  PREVIEW: pr-${{ github.event.pull_request.number }}

jobs:
  # Don't add an `environment`: it changes the token's subject.
  preview:
    # Forks get no token, and Dependabot gets none of these secrets.
    if: >-
      github.event.pull_request.head.repo.full_name == github.repository &&
      github.event.pull_request.user.login != 'dependabot[bot]'
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/setup-node@v5
        with: { node-version: 24 }
      - run: npm install --global "$WINDLASS_URL/cli.tgz" --allow-remote=root

      - if: github.event.action != 'closed'
        uses: actions/checkout@v5
        with: { persist-credentials: false }

      - name: Build the image
        if: github.event.action != 'closed'
        env:
          REGISTRY_TOKEN: ${{ github.token }}
        run: |
          printenv REGISTRY_TOKEN | docker login ghcr.io -u "$GITHUB_ACTOR" --password-stdin
          docker build --push -t "$IMAGE:$GITHUB_SHA" .

      - name: Open or update the preview
        if: github.event.action != 'closed'
        env:
          # Lines of KEY=value. Every pull request can read them.
          PREVIEW_ENV: ${{ secrets.PREVIEW_ENV }}
        run: |
          url=$(printenv PREVIEW_ENV |
            windlass preview up "$PREVIEW" -f shop.yaml --set TAG="$GITHUB_SHA" --secret shop=-)
          echo "Preview: $url" >> "$GITHUB_STEP_SUMMARY"

      - name: Close the preview
        if: github.event.action == 'closed'
        run: windlass preview down "$PREVIEW"
