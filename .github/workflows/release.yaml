# Publishes the version in package.json when its tag, such as v0.3.0, is pushed.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yaml

  publish:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 24
      - uses: docker/setup-qemu-action@v3
      - uses: docker/setup-buildx-action@v3
      # The name of an image must be in lower case, and the name of an owner need not be.
      - name: Choose the registry
        run: echo "REGISTRY=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}" >> "$GITHUB_ENV"
      - name: Build
        run: npm run release -- --registry "$REGISTRY" --platforms linux/amd64,linux/arm64 --tag "$GITHUB_REF_NAME"
      - name: Publish the images and the chart
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#v}
          skopeo login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          for image in starling-node starling-ui; do
            skopeo copy --all "oci-archive:release/$image-$version.oci.tar" "docker://$REGISTRY/$image:$version"
          done
          helm push "release/starling-$version.tgz" "oci://$REGISTRY/charts"
      - name: Publish the packages, archives and checksums
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" release/* --verify-tag --notes "CHANGELOG.md lists the changes."
