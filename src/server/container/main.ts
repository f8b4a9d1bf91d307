/**
 * The entry point of the image (docker/server/Dockerfile):
 *
 *   container.mjs                  writes zoo.cfg and myid where they are missing, and runs the server
 *   container.mjs health           exits with 0 if the server serves clients, else with 1
 *   container.mjs zkServer.sh …    start-foreground, status and version, as in Apache's script
 *   container.mjs zkCli.sh …       the client
 *   container.mjs PROGRAM …        any other program, as in the official image
 */
import { spawn } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { ALL_ADDRESSES, defaultConfig } from '../core/context/config.ts';
import { loadServerConfig } from '../runtime/config/zoo-cfg.ts';
import { formatStartupError, ServerExitCode, StartupError } from '../runtime/startup-error.ts';
import { checkHealth, type Health, statusText } from './health.ts';
import { configFromVariables } from './zoo-variables.ts';

const { ZOO_CONF_DIR = '/conf', ZOO_DATA_DIR = '/data', ZOO_MY_ID = '1' } = process.env;
const configFile = resolve(ZOO_CONF_DIR, 'zoo.cfg');
const variables = configFromVariables(process.env);
/** The exit code of a shell for a program that it cannot find. */
const NOT_FOUND = 127;

function writeConfig(): void {
  const { text } = variables;
  const hasVariables = Object.keys(process.env).some((name) => name.startsWith('ZOO_'));
  if (!existsSync(configFile)) write(configFile, text);
  else if (hasVariables && readFileSync(configFile, 'utf8') !== text) {
    say(`${configFile} exists: the variables ZOO_… do not change it`);
  }
  const idFile = join(ZOO_DATA_DIR, 'myid');
  if (!existsSync(idFile)) write(idFile, `${ZOO_MY_ID}\n`);
}

function write(file: string, text: string): void {
  try {
    writeFileSync(file, text);
  } catch (error) {
    const user = `${process.getuid?.()}:${process.getgid?.()}`;
    say(`${file} cannot be written: ${(error as Error).message}`);
    say(`The server runs as user ${user}. Give it the directory: chown -R ${user} DIRECTORY`);
    process.exit(3);
  }
}

function say(text: string): void {
  process.stderr.write(`${text}\n`);
}

/** Runs a program that lies beside this one, in this process. */
async function runBeside(name: string, words: readonly string[]): Promise<void> {
  process.argv.splice(2, Infinity, ...words);
  await import(new URL(name, import.meta.url).href);
}

async function serve(file: string): Promise<void> {
  for (const flag of variables.ignored)
    say(`JVMFLAGS: ${flag} is for a Java machine, and there is none`);
  writeConfig();
  // A published port cannot reach the loopback address of a container.
  process.env.UMPIRE_HTTP_ADDRESS ??= ALL_ADDRESSES;
  await runBeside('main.mjs', [...variables.flags, file]);
}

async function printHealth(file: string, format: (health: Health) => string): Promise<void> {
  const health = await checkHealth(loadServerConfig(file, variables.flags).config);
  process.stdout.write(`${format(health)}\n`);
  process.exitCode = health.isServing ? 0 : 1;
}

async function zkServer(words: readonly string[]): Promise<void> {
  const [directory = '', action, name = 'zoo.cfg'] =
    words[0] === '--config' ? words.slice(1) : [ZOO_CONF_DIR, ...words];
  const file = name.includes('/') ? resolve(name) : resolve(directory, name);
  if (action === 'start-foreground') await serve(file);
  else if (action === 'status') await printHealth(file, statusText);
  else if (action === 'version') process.stdout.write(`Umpire, version ${defaultConfig.version}\n`);
  else {
    say('Usage: zkServer.sh [--config DIRECTORY] start-foreground|status|version [FILE]');
    say('To start, stop or restart the server, do that with its container.');
    process.exitCode = ServerExitCode.badInvocation;
  }
}

/** A start script may add to zoo.cfg before it calls zkServer.sh, so the file is written first. */
function runOther(program: string, words: readonly string[]): void {
  writeConfig();
  const child = spawn(program, words, { stdio: 'inherit' });
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) {
    process.on(signal, () => child.kill(signal));
  }
  child.on('error', (error) => {
    say(`${program} cannot be started: ${error.message}`);
    say('Give no command to run the server, or one of zkServer.sh, zkCli.sh and sh.');
    process.exitCode = NOT_FOUND;
  });
  child.on('exit', (code, signal) => {
    process.exitCode = signal === null ? (code ?? 1) : 128 + constants.signals[signal];
  });
}

async function main([command = configFile, ...words]: readonly string[]): Promise<void> {
  if (command.endsWith('.cfg')) await zkServer(['start-foreground', command]);
  else if (command === 'health') await printHealth(configFile, ({ text }) => text);
  else if (basename(command) === 'zkServer.sh') await zkServer(words);
  else if (basename(command) === 'zkCli.sh') await runBeside('zk-cli.mjs', words);
  else runOther(command, words);
}

try {
  await main(process.argv.slice(2));
} catch (error) {
  if (!(error instanceof StartupError)) throw error;
  process.stderr.write(formatStartupError(error));
  process.exitCode = 1;
}
