import { expect, test } from 'vitest';
import { databaseKindOf } from '../../../../src/systems/services/compose-recognition.ts';

test.each([
  [{ image: 'postgres:17-alpine' }, 'postgres'],
  [{ image: 'registry.example:5000/postgis/postgis@sha256:0a' }, 'postgres'],
  [{ image: 'postgres', command: ['-c', 'fsync=off'] }, 'postgres'],
  [{ build: {}, command: 'postgres -N 20' }, 'postgres'],
  [{ build: {}, volumes: ['rows:/var/lib/postgresql/data'] }, 'postgres'],
  [{ image: 'mongo:8', command: ['--replSet', 'rs0'] }, 'mongodb'],
  [{ image: 'mongo:8', command: 'mongosh --host db seed.js' }, undefined],
  [{ image: 'mongo-express' }, undefined],
  [{ image: 'mariadb:11', command: '--max-connections=50' }, 'mysql'],
  [{ build: {}, volumes: ['rows:/var/lib/mysql'] }, 'mysql'],
  [{ image: 'mysql:8', command: 'mysql -h db' }, undefined],
  [{ image: 'valkey/valkey:8' }, 'redis'],
  [{ image: 'mine', command: ['sh', '-c', 'redis-server --requirepass "$WORD"'] }, 'redis'],
  [{ image: 'postgres', command: 'psql -h postgres -f seed.sql' }, undefined],
  [{ image: 'postgres', entrypoint: ['/backup.sh'] }, undefined],
  [{ image: 'backup', volumes: ['rows:/var/lib/postgresql/data:ro'] }, undefined],
  [{ image: 'postgres-exporter' }, undefined],
  [{ image: 'tunnel', expose: [5432], environment: { POSTGRES_PASSWORD: 'a' } }, undefined],
  [{ image: 'redis', command: 'redis-server /sentinel.conf --sentinel' }, undefined],
])('the service %j is %s', (service, kind) => {
  expect(databaseKindOf(service)).toBe(kind);
});
