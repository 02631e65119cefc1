# Runs `npm run image` inside of Docker, for pipelines that call `docker build`. That command alone decides what the image contains.
#
#   docker buildx build --platform linux/amd64,linux/arm64 --tag gatewright:dev .

FROM --platform=$BUILDPLATFORM node:26.15.1-trixie-slim AS build-node

# Go reads the API types that code is generated from.
FROM --platform=$BUILDPLATFORM golang:1.27.5-trixie AS build
COPY --from=build-node /usr/local/bin/node /usr/local/bin/
COPY --from=build-node /usr/local/lib/node_modules/ /usr/local/lib/node_modules/
RUN ln -s ../lib/node_modules/npm/bin/npm-cli.js /usr/local/bin/npm
WORKDIR /src
COPY . .
# Node needs libatomic. The builder asks apt for Debian's mirrors, and unpacks their packages with xz.
RUN apt-get update && apt-get install --yes --no-install-recommends libatomic1 xz-utils && npm ci
ARG TARGETARCH
RUN npm run image -- --mesh --platform $TARGETARCH --unpack /image

FROM scratch
COPY --from=build /image/root /
ENV PATH=/usr/local/bin:/usr/bin:/usr/sbin SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt GATEWRIGHT_CACHE=/tmp/gatewright NODE_OPTIONS="--max-semi-space-size=4 --max-old-space-size-percentage=80"
USER 65532:65532
ENTRYPOINT ["/usr/local/bin/gatewright"]
CMD ["operator"]
