# Linux with all that simulated databases, Python nodes and the namespace world need.
ARG BASE_IMAGE=node:26-slim
FROM ${BASE_IMAGE}

# Name the versions of the databases that you use in production, and add the packages of your application.
RUN apt-get update \
  && apt-get install -y --no-install-recommends \
    postgresql redis-server pgbouncer \
    gcc libc6-dev libfaketime iproute2 nftables strace procps git ca-certificates \
  && rm -rf /var/lib/apt/lists/*

# The volume for node_modules takes its permissions from this folder.
RUN install -d -m 777 /workspace/node_modules
