# Three servers on this machine. In a clone, first: npm run build
#
#   docker compose -f docker/server/compose.yaml up --build
#
# Clients connect to 127.0.0.1:2181,127.0.0.1:2182,127.0.0.1:2183, or in the same network to zoo1, zoo2 and zoo3.
x-server: &server
  image: umpire-zookeeper
  restart: unless-stopped

services:
  zoo1:
    <<: *server
    # Only one service builds the image. Builds of one tag side by side can fail with "already exists".
    build:
      context: ../../dist/server
      dockerfile: ../../docker/server/Dockerfile
    hostname: zoo1
    ports: ['127.0.0.1:2181:2181']
    volumes: ['zoo1-data:/data', 'zoo1-log:/datalog']
    environment:
      ZOO_MY_ID: 1
      ZOO_SERVERS: &servers >-
        server.1=zoo1:2888:3888;2181
        server.2=zoo2:2888:3888;2181
        server.3=zoo3:2888:3888;2181
  zoo2:
    <<: *server
    pull_policy: never
    depends_on: [zoo1]
    hostname: zoo2
    ports: ['127.0.0.1:2182:2181']
    volumes: ['zoo2-data:/data', 'zoo2-log:/datalog']
    environment:
      ZOO_MY_ID: 2
      ZOO_SERVERS: *servers
  zoo3:
    <<: *server
    pull_policy: never
    depends_on: [zoo1]
    hostname: zoo3
    ports: ['127.0.0.1:2183:2181']
    volumes: ['zoo3-data:/data', 'zoo3-log:/datalog']
    environment:
      ZOO_MY_ID: 3
      ZOO_SERVERS: *servers

volumes:
  zoo1-data:
  zoo1-log:
  zoo2-data:
  zoo2-log:
  zoo3-data:
  zoo3-log:
