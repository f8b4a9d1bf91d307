/** What `umpire init` takes from a Python project. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { initCommand } from '../../../../../src/cli/commands/init/init-command.ts';
import type { Shell } from '../../../../../src/cli/shared/shell.ts';
import { scratchFolder } from '../../../../support/cli/releases.ts';

type Files = Record<string, string | Buffer>;

const shell = { print() {}, printJson() {} } as unknown as Shell;
const FLASK = { 'app.py': 'app = Flask(__name__)', 'requirements.txt': 'flask' };
const DJANGO = {
  'manage.py': 'from django.core.management import execute_from_command_line',
  'mysite/wsgi.py': 'application = get_wsgi_application()',
  'mysite/asgi.py': 'application = get_asgi_application()',
};

beforeEach(() => void vi.stubEnv('VIRTUAL_ENV', ''));
afterEach(() => void vi.unstubAllEnvs());

function project(files: Files): string {
  const folder = scratchFolder();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

async function written(files: Files, named = 'umpire.ts'): Promise<string> {
  const folder = project(files);
  await initCommand(join(folder, named), shell);
  return readFileSync(join(folder, 'umpire.ts'), 'utf8');
}

test.each<[Files, string]>([
  [DJANGO, 'manage.py runserver $HOST:$PORT --noreload'],
  [{ ...DJANGO, 'requirements.txt': 'Gunicorn==23' }, '-m gunicorn mysite.wsgi --bind $HOST:$PORT'],
  [{ ...DJANGO, 'requirements.txt': 'uvicorn' }, '-m uvicorn mysite.asgi:application --host'],
  [FLASK, '-m flask --app app:app run --host $HOST --port $PORT'],
  [{ ...FLASK, 'manage.py': 'from app import app' }, '-m flask --app app:app run'],
  [
    {
      'requirements.txt': 'gunicorn',
      'blog/__init__.py': 'def create_app(config=None):\n    app = Flask(__name__)',
    },
    '-m gunicorn "blog:create_app()" --bind',
  ],
  [
    {
      'pyproject.toml': '',
      'tests/app.py': 'app = FastAPI()',
      'shop/admin.py': 'admin = FastAPI()',
      'shop/main.py': 'api: FastAPI = fastapi.FastAPI(\n)',
    },
    '-m uvicorn shop.main:api --host $HOST --port $PORT',
  ],
  [
    { 'pyproject.toml': '', 'src/shop/app.py': 'def create_app():\n    return FastAPI()' },
    "-m uvicorn shop.app:create_app --factory --host $HOST --port $PORT',\n  environment: { PYTHONPATH: 'src' }",
  ],
])('the project %j is started with %s', async (files, command) => {
  expect(await written(files)).toContain(`command: 'python3 ${command}`);
});

test.each<Files>([
  { 'requirements.txt': '# asyncpg\r\nPsycopg2_Binary==2.9 \\\r\n  --hash=sha256:1\r\nrq>=1' },
  { 'requirements.txt': Buffer.from('\ufeffasyncpg\r\nredis\r\n', 'utf16le') },
  { 'requirements.txt': '-r more/a.txt', 'more/a.txt': '-r ../requirements.txt\npsycopg\nredis' },
  { 'pyproject.toml': '[project]\ndependencies = ["psycopg[binary]", "celery[sqs, redis]>=5"]' },
  { 'pyproject.toml': '[tool.poetry.dependencies]\npg8000 = "1"\ncelery = { extras = ["redis"] }' },
  { Pipfile: '[packages]\npsycopg2 = "*"\ndjango-redis = "*"' },
])('%j gives PostgreSQL and Redis', async (files) => {
  expect(await written({ ...FLASK, ...files })).toContain('{ db: postgres(), redis: redis() }');
});

test('a driver of MongoDB gives its service and a pipeline as the example', async () => {
  const text = await written({ ...FLASK, 'requirements.txt': 'flask\npymongo' });
  expect(text).toContain('uses: { db: mongodb() }');
  expect(text).toContain("{ collection: 'orders', pipeline:");
});

test('comments and descriptions name no dependency', async () => {
  const files = {
    'requirements.txt': 'flask  # not redis\n# psycopg',
    'pyproject.toml': '[project]\nname = "redis"\nkeywords = ["asyncpg"]',
  };
  expect(await written({ ...FLASK, ...files })).not.toContain('uses:');
});

test.each<[Files, string]>([
  [{ ...DJANGO, 'mysite/settings.py': '"django.db.backends.postgresql"' }, 'manage.py migrate'],
  [{ ...FLASK, 'requirements.txt': 'psycopg', 'alembic.ini': '' }, '-m alembic upgrade head'],
  [{ ...FLASK, 'requirements.txt': 'psycopg\nFlask-Migrate' }, '-m flask --app app:app db upgrade'],
])('the project %j migrates with %s', async (files, command) => {
  expect(await written(files)).toContain(`postgres({ migrate: 'python3 ${command}' })`);
});

test("the interpreter is the project's own, or else that of the active environment", async () => {
  vi.stubEnv('VIRTUAL_ENV', '/somewhere');
  expect(await written(FLASK)).toContain(`command: '"\${VIRTUAL_ENV:?}/bin/python" -m flask`);
  const own = { 'venv/pyvenv.cfg': '', 'venv/main.py': 'other = Flask(__name__)' };
  const files = { ...own, 'requirements.txt': '', 'web/app.py': 'app = Flask(__name__)' };
  expect(await written(files)).toContain("command: 'venv/bin/python -m flask --app web.app:app");
});

test('a package.json without a database is a front end, and a named file decides', async () => {
  const manifest = (dependencies: object): Files => ({
    ...DJANGO,
    'package.json': JSON.stringify({ scripts: { start: 'node a.js' }, dependencies }),
  });
  expect(await written(manifest({}))).toContain('runserver');
  expect(await written(manifest({ pg: '8' }))).toContain('node a.js');
  expect(await written(manifest({ pg: '8' }), 'manage.py')).toContain('runserver');
});

test('a project without a web application gets the example, unless it is named', async () => {
  const folder = project({ 'requirements.txt': 'numpy' });
  const named = initCommand(join(folder, 'requirements.txt'), shell);
  await expect(named).rejects.toThrow('No application of Django, Flask or FastAPI');
  await initCommand(join(folder, 'umpire.ts'), shell);
  expect(readdirSync(folder).sort()).toEqual(['ids.ts', 'requirements.txt', 'umpire.ts']);
});

test.each<[Files, string]>([
  [{ 'pyproject.toml': '[project' }, 'pyproject.toml'],
  [{ 'pyproject.toml': '[project]\ndependencies = "flask"' }, 'pyproject.toml'],
  [{ 'requirements.txt': '-r missing.txt' }, 'missing.txt'],
])('%j is refused', async (files, name) => {
  await expect(written({ ...FLASK, ...files })).rejects.toThrow(`${name} cannot be read`);
});

test('an application in a project of its own is not taken for that of the folder above', async () => {
  const inner = { 'backend/pyproject.toml': '', 'backend/app/main.py': 'app = FastAPI()' };
  await expect(written({ 'pyproject.toml': '', ...inner }, 'pyproject.toml')).rejects.toThrow(
    'No application of Django, Flask or FastAPI was found',
  );
});
