# A ZooKeeper server that runs as a user without rights. In a clone, first: npm run build
#
#   docker build -t umpire-zookeeper -f docker/server/Dockerfile dist/server
#   docker run -p 127.0.0.1:2181:2181 -v zookeeper:/data -v zookeeper-log:/datalog umpire-zookeeper
#
# Directories, ports and variables (ZOO_MY_ID, ZOO_SERVERS, …) are those of Docker's official image `zookeeper`.
ARG BASE_IMAGE=node:26-slim
FROM ${BASE_IMAGE}
RUN node -e "for (const path of ['/conf', '/data', '/datalog']) { fs.mkdirSync(path); fs.chownSync(path, 1000, 1000); }"
COPY licenses.txt /opt/umpire/licenses.txt
COPY main.js /opt/umpire/main.mjs
COPY container/main.js /opt/umpire/container.mjs
COPY container/zk-cli.js /opt/umpire/zk-cli.mjs
RUN node -e 'for (const name of ["zkServer.sh", "zkCli.sh"]) \
  fs.writeFileSync(`/usr/bin/${name}`, `#!/bin/sh\nexec node /opt/umpire/container.mjs ${name} "$@"\n`, { mode: 0o755 });'
USER 1000:1000
WORKDIR /data
VOLUME ["/data", "/datalog"]
EXPOSE 2181 2888 3888 8080
HEALTHCHECK --interval=10s --timeout=10s --start-period=30s CMD ["node", "/opt/umpire/container.mjs", "health"]
ENTRYPOINT ["node", "--max-semi-space-size=16", "/opt/umpire/container.mjs"]
