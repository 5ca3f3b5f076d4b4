# Two images, `node` and `ui`, for amd64 and arm64: docker buildx build --platform linux/amd64,linux/arm64 --target node .
# On arm64 there is no QUIC library, and gossip uses TCP.
# npm and the compilers run on the CPU of the builder, because Node.js often hangs or crashes under QEMU.

# Docker without BuildKit sets neither BUILDPLATFORM nor TARGETARCH. A platform without a CPU means the CPU of the builder.
# Buildah 1.28 rejects this default if it stands in the line FROM.
ARG BUILDPLATFORM=linux

# Only the manifests, so that a change of sources installs nothing again. The lock file needs every workspace.
FROM --platform=$BUILDPLATFORM node:26-bookworm-slim AS manifests
WORKDIR /app
COPY . .
RUN find . -type f -not -name package.json -not -name package-lock.json -delete && find . -type d -empty -delete

FROM --platform=$BUILDPLATFORM node:26-bookworm-slim AS packages
WORKDIR /app
COPY --from=manifests /app ./

FROM packages AS build
RUN npm ci --ignore-scripts --no-audit --no-fund
COPY . .
# Node, gateway and command are one bundle each, which takes less memory. `starling node` runs the bundle under its own
# name, and the entry points run it as main.js.
RUN npm run build && \
    for service in node gateway; do cp services/$service/dist/bundle.js services/$service/dist/main.js; done
# COPY keeps the modes of the checkout, which only its owner may be able to read. So the images take all files from this stage.
# The build keeps these modes too where it copies a file into a folder `dist`, such as the loader of the bundles.
RUN chmod -R u=rwX,go=rX package.json services ui/dist && \
    chmod 755 services/cli/packaging/starling-in-image

# The binary of the QUIC library, the only package outside the bundles. On arm64 the folder stays empty.
# npm installs other packages beside the binary, so only the binary's folder is kept.
FROM packages AS node-packages
ARG TARGETARCH
RUN cpu=$(echo "${TARGETARCH:-$(node -p process.arch)}" | sed s/amd64/x64/) && \
    npm ci --ignore-scripts --no-audit --no-fund --omit=dev --workspaces=false --cpu="$cpu" && \
    mkdir -p node_modules && mv node_modules installed && mkdir -p node_modules/@matrixai && \
    if [ "$cpu" = x64 ]; then mv installed/@matrixai/quic-linux-x64 node_modules/@matrixai/; fi && rm -r installed

FROM node:26-bookworm-slim AS runtime
# A running container installs nothing.
RUN rm -rf /usr/local/lib/node_modules /usr/local/include /usr/local/bin/npm /usr/local/bin/npx /usr/local/bin/corepack /usr/local/bin/yarn* /opt/yarn*
ENV NODE_ENV=production
# Otherwise glibc keeps what each thread has freed in an arena of its own: about 9 MiB in the gateway.
ENV MALLOC_ARENA_MAX=1
WORKDIR /app
COPY --from=build /app/package.json ./
# The command `starling`, so that `kubectl exec` into any pod answers.
COPY --from=build /app/services/cli/package.json services/cli/
COPY --from=build /app/services/cli/bin services/cli/bin
COPY --from=build /app/services/cli/packaging/starling-in-image /usr/local/bin/starling
COPY --from=build /app/services/cli/dist services/cli/dist

FROM runtime AS node
COPY --from=node-packages /app/node_modules node_modules
COPY --from=build /app/services/node/package.json services/node/
COPY --from=build /app/services/node/dist services/node/dist
# `runAsNonRoot` needs a number.
USER 1000:1000
EXPOSE 9740/udp 9740 9741 9742
# A small young generation saves about a quarter of the memory.
ENTRYPOINT ["node", "--max-semi-space-size=4", "services/node/dist/main.js"]

FROM runtime AS ui
COPY --from=build /app/services/gateway/package.json services/gateway/
COPY --from=build /app/services/gateway/dist services/gateway/dist
COPY --from=build /app/ui/dist ui/dist
USER 1000:1000
EXPOSE 8080 9742
ENTRYPOINT ["node", "--max-semi-space-size=1", "services/gateway/dist/main.js"]
