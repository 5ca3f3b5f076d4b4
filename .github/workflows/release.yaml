# Publishes the version in package.json when its tag, such as v0.11.0, is pushed. A version with a hyphen, such as
# 1.0.0-rc.1, is a pre-release, and does not move the image tag `latest`.
# A manual start is a rehearsal: it tests and builds everything, and publishes nothing.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yaml

  # This job runs the code of dependencies, so it may neither publish nor sign.
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    outputs:
      registry: ${{ steps.registry.outputs.name }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      # Only one `rm` in the image for arm64 runs under QEMU.
      - uses: docker/setup-qemu-action@99012661954931238ded8c8b007157a8430204e1 # v4.4.0
      - uses: docker/setup-buildx-action@f87e5991a6d7451dcb8d9637bfbc97413f497069 # v4.4.1
      # The name of an image must be in lower case, and the name of an owner need not be.
      - name: Choose the registry
        id: registry
        run: echo "name=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}" >> "$GITHUB_OUTPUT"
      - name: Build
        env:
          REGISTRY: ${{ steps.registry.outputs.name }}
          TAG: ${{ github.ref_type == 'tag' && github.ref_name || '' }}
        run: npm run release -- --registry "$REGISTRY" --platforms linux/amd64,linux/arm64 ${TAG:+--tag "$TAG"}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: release
          path: release/
          if-no-files-found: error
          retention-days: 7

  # Starts the very files that the next job publishes, on both CPUs.
  start:
    needs: build
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    env:
      REGISTRY: ${{ needs.build.outputs.registry }}
      STARLING_TEST_KUBECONFIG: /tmp/starling-test.kubeconfig
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: release
          path: release/
      - name: Install skopeo, which the runner for arm64 lacks
        run: sudo apt-get update && sudo apt-get install --yes skopeo
      - uses: helm/kind-action@ea822c7bf1874f08e5a491df991c228edffc3376 # v1.15.2
        with:
          install_only: true
          version: v0.34.0
          kubectl_version: v1.38.0
      - name: Create a cluster
        run: test/hosts/kubernetes/kind.sh
      - name: Start the archive, the images and the chart
        run: .github/start-release.sh "$REGISTRY"
      - name: Install from the sources
        run: KUBECONFIG=$STARLING_TEST_KUBECONFIG k8s/install.sh

  publish:
    if: github.event_name == 'push'
    needs: [test, build, start]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
      # Sigstore issues its short-lived certificates for the identity of this workflow.
      id-token: write
      attestations: write
      artifact-metadata: write
    env:
      REGISTRY: ${{ needs.build.outputs.registry }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: release
          path: release/
      - name: Verify the checksums
        working-directory: release
        run: sha256sum --check SHA256SUMS
      - uses: sigstore/cosign-installer@881c63bd87e38389154debd8331404ce7ca8a3ab # v4.1.4
        with:
          cosign-release: v3.1.7
      - name: Publish and sign the images and the chart
        id: publish
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#v}
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          skopeo login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          for image in starling-node starling-ui; do
            skopeo copy --all "oci-archive:release/$image-$version.oci.tar" "docker://$REGISTRY/$image:$version"
            # compose.yaml pulls `latest`, so only a final version moves that tag.
            if [[ $version != *-* ]]; then
              skopeo copy --all "docker://$REGISTRY/$image:$version" "docker://$REGISTRY/$image:latest"
            fi
          done
          helm push "release/starling-$version.tgz" "oci://$REGISTRY/charts"
          for name in starling-node starling-ui charts/starling; do
            skopeo inspect --raw "docker://$REGISTRY/$name:$version" > "$RUNNER_TEMP/manifest"
            digest=$(skopeo manifest-digest "$RUNNER_TEMP/manifest")
            cosign sign --yes "$REGISTRY/$name@$digest"
            echo "${name##*/}=$digest" >> "$GITHUB_OUTPUT"
          done
      - name: Attest the provenance of the node image
        uses: actions/attest-build-provenance@4d101475d8b20a2381f78447822ac1eab6504dd8 # v4.2.2
        with:
          subject-name: ${{ env.REGISTRY }}/starling-node
          subject-digest: ${{ steps.publish.outputs.starling-node }}
          push-to-registry: true
      - name: Attest the provenance of the web UI image
        uses: actions/attest-build-provenance@4d101475d8b20a2381f78447822ac1eab6504dd8 # v4.2.2
        with:
          subject-name: ${{ env.REGISTRY }}/starling-ui
          subject-digest: ${{ steps.publish.outputs.starling-ui }}
          push-to-registry: true
      - name: Attest the provenance of the chart
        uses: actions/attest-build-provenance@4d101475d8b20a2381f78447822ac1eab6504dd8 # v4.2.2
        with:
          subject-name: ${{ env.REGISTRY }}/charts/starling
          subject-digest: ${{ steps.publish.outputs.starling }}
          push-to-registry: true
      - name: Attest the provenance of the packages and archives
        uses: actions/attest-build-provenance@4d101475d8b20a2381f78447822ac1eab6504dd8 # v4.2.2
        with:
          subject-path: release/*
      - name: Publish the packages, archives and checksums
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          options=(--verify-tag --notes "CHANGELOG.md lists the changes.")
          if [[ $GITHUB_REF_NAME == *-* ]]; then options+=(--prerelease); fi
          gh release create "$GITHUB_REF_NAME" release/* "${options[@]}"
