/** The test file that `umpire init` writes for an application of Django, Flask or FastAPI. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import type { ProjectTest } from './application-test.ts';
import { commandTest } from './command-test.ts';
import { databasesOf } from './databases.ts';
import {
  findApplication,
  isVirtualEnvironment,
  moduleOf,
  type PythonApplication,
  type PythonSource,
  pythonSources,
} from './python-application.ts';
import { pythonDependencies } from './python-dependencies.ts';

/** Each of these marks a Python project. */
export const PYTHON_FILES = ['manage.py', 'pyproject.toml', 'requirements.txt', 'Pipfile'];

const ENVIRONMENTS = ['.venv', 'venv', 'env'];
const QUEUE_PACKAGE = /^(celery|rq|django-rq|arq|dramatiq|huey)$/;
const BIND = '--bind $HOST:$PORT';
const HOST_AND_PORT = '--host $HOST --port $PORT';

/** The arguments of the interpreter. */
interface Commands {
  readonly serve: string;
  readonly migrate: string | undefined;
}

/** Returns the project's own interpreter, or else the interpreter of the active virtual environment. */
function interpreterOf(folder: string): string | undefined {
  const own = ENVIRONMENTS.find((name) => isVirtualEnvironment(join(folder, name)));
  if (own !== undefined) return `${own}/bin/python`;
  // The path of the environment differs between machines. Without the variable, the shell stops with its name.
  return process.env.VIRTUAL_ENV ? `"\${VIRTUAL_ENV:?}/bin/python"` : undefined;
}

function djangoCommands(sources: readonly PythonSource[], packages: readonly string[]): Commands {
  const migrate = 'manage.py migrate';
  const wsgi = sources.find(({ text }) => text.includes('get_wsgi_application('));
  const asgi = sources.find(({ text }) => text.includes('get_asgi_application('));
  if (wsgi !== undefined && packages.includes('gunicorn'))
    return { serve: `-m gunicorn ${moduleOf(wsgi.path)} ${BIND}`, migrate };
  if (asgi !== undefined && packages.includes('uvicorn'))
    return { serve: `-m uvicorn ${moduleOf(asgi.path)}:application ${HOST_AND_PORT}`, migrate };
  return { serve: 'manage.py runserver $HOST:$PORT --noreload', migrate };
}

function commandsOf(
  { framework, module, name, isFactory }: PythonApplication,
  packages: readonly string[],
  folder: string,
): Commands {
  const target = `${module}:${name}`;
  const alembic = existsSync(join(folder, 'alembic.ini')) ? '-m alembic upgrade head' : undefined;
  if (framework === 'FastAPI') {
    const factory = isFactory ? ' --factory' : '';
    return { serve: `-m uvicorn ${target}${factory} ${HOST_AND_PORT}`, migrate: alembic };
  }
  const flask = `-m flask --app ${target}`;
  const gunicorn = `-m gunicorn ${isFactory ? `"${target}()"` : target} ${BIND}`;
  return {
    serve: packages.includes('gunicorn') ? gunicorn : `${flask} run ${HOST_AND_PORT} --no-reload`,
    migrate: packages.includes('flask-migrate') ? `${flask} db upgrade` : alembic,
  };
}

/** Returns undefined if the folder has no Python project, or one without a web application. */
export function pythonTest(folder: string): ProjectTest | undefined {
  if (!PYTHON_FILES.some((name) => existsSync(join(folder, name)))) return undefined;
  const sources = pythonSources(folder);
  // Projects of Flask may have a manage.py too.
  const isDjango = sources.some(({ path, text }) => path === 'manage.py' && /django/i.test(text));
  const application = isDjango ? undefined : findApplication(sources);
  if (!isDjango && application === undefined) return undefined;

  const packages = pythonDependencies(folder);
  const { serve, migrate } =
    application === undefined
      ? djangoCommands(sources, packages)
      : commandsOf(application, packages, folder);
  const interpreter = interpreterOf(folder);
  const python = interpreter ?? 'python3';
  const queue = packages.find((name) => QUEUE_PACKAGE.test(name));
  const steps: string[] = [];
  if (interpreter === undefined)
    steps.push(
      "check that `python3` has the application's packages: no virtual environment was found",
    );
  if (isDjango)
    steps.push("check that ALLOWED_HOSTS has '*', because each node has its own address");
  if (queue !== undefined)
    steps.push(
      `start the worker of ${queue} too: replace \`command\` with processes: { web: 'SERVER', worker: 'WORKER' }`,
    );
  return commandTest({
    command: `${python} ${serve}`,
    environment: application?.isInSrc === true ? { PYTHONPATH: 'src' } : {},
    databases: databasesOf(
      'python',
      packages,
      sources.map(({ text }) => text),
    ),
    migrate: migrate && `${python} ${migrate}`,
    steps,
  });
}
