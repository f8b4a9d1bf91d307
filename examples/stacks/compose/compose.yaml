x-node: &node
  image: ${NODE_IMAGE:-node:26-slim}
  environment: [FIXED]
  volumes: ['./store.mjs:/store.mjs:ro', /data]
  expose: [8000]

services:
  n1: { <<: *node, command: node /store.mjs n1 }
  n2: { <<: *node, command: node /store.mjs n2 }
  n3: { <<: *node, command: node /store.mjs n3 }
