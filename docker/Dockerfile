# Two images for tests from one base. `server` has Node and the bundled server, nothing else.
# `tools` is what tests put beside it: the agent that owns a server's network namespace, with the
# packet filter that partitions are made of.
#
# Plain syntax of the legacy builder. `umpire image` builds both; where the pull or the build fails, it packs
# a base from the host, which has the tools in it already.
ARG BASE_IMAGE=node:26-slim

FROM ${BASE_IMAGE} AS server
COPY main.mjs /opt/umpire/main.mjs
WORKDIR /umpire
EXPOSE 2181 2888 3888
ENTRYPOINT ["node", "--max-semi-space-size=16", "/opt/umpire/main.mjs"]
CMD ["zoo.cfg"]

FROM ${BASE_IMAGE} AS tools
# tcpdump is optional, so a packed base, which has no apt-get, may lack it.
RUN { command -v iptables && { command -v tcpdump || ! command -v apt-get; }; } || { apt-get update \
    && apt-get install -y --no-install-recommends iptables nftables iproute2 procps tcpdump \
    && rm -rf /var/lib/apt/lists/*; }
COPY agent.mjs /opt/umpire/agent.mjs
ENTRYPOINT ["node", "/opt/umpire/agent.mjs"]
