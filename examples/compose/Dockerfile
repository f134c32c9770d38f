FROM node:26-bookworm-slim AS app
WORKDIR /app
COPY app .
USER node

FROM node:26-bookworm-slim AS tester
COPY app/assert.mjs /opt/antithesis/test/v1/orders/helper_assert.mjs
COPY test /opt/antithesis/test/v1
RUN chmod +x /opt/antithesis/test/v1/*/*
USER node

# Debian's Redis, so that the example needs only one base image. The official redis image works too.
# If builds on your engine have no network (dockerd --bridge none), first fill the cache with:
#   docker build --network host --target redis .
FROM node:26-bookworm-slim AS redis
RUN apt-get update \
 && apt-get install -y --no-install-recommends redis-server \
 && rm -rf /var/lib/apt/lists/*
