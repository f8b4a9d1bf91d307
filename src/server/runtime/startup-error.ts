/** The error that a user sees when a server cannot start. Exit codes are upstream's. */
import { DIVERGED } from '../core/replica/divergence.ts';

export const ServerExitCode = {
  ok: 0,
  unexpected: 1,
  badInvocation: 2,
  dataDirectory: 3,
  bindFailure: 14,
} as const;

/** Says why a server cannot start. Its exit codes are those of Apache ZooKeeper. */
export class StartupError extends Error {
  override readonly name = 'StartupError';
  /** Stable, for scripts. */
  readonly code: string;
  readonly exitCode: number;
  readonly why: string;
  readonly whatToDo: string;

  constructor(
    code: string,
    exitCode: number,
    text: { readonly what: string; readonly why: string; readonly whatToDo: string },
  ) {
    super(text.what);
    this.code = code;
    this.exitCode = exitCode;
    this.why = text.why;
    this.whatToDo = text.whatToDo;
  }
}

export function formatStartupError(error: StartupError): string {
  return `umpire-server: ${error.message}\n  why: ${error.why}\n  do:  ${error.whatToDo}\n`;
}

/** `reason` names the port and ends with the operating system's code. */
export function bindError(reason: string): StartupError {
  const isForClients = reason.includes('client port');
  const advice = bindAdvice[/E[A-Z_]+$/.exec(reason)?.[0] ?? ''];
  return new StartupError('BIND_FAILED', ServerExitCode.bindFailure, {
    what: 'a port cannot be opened',
    why: advice === undefined ? reason : `${reason} (${advice.meaning})`,
    whatToDo:
      (isForClients ? advice?.clientPort : advice?.peerPort) ??
      'correct the address or the port in zoo.cfg',
  });
}

export const RESTORE_ADVICE =
  'To restore a backup, move version-2 away, start the empty server with admin.enableServer=true ' +
  'and a super user, and post the backup to /commands/restore';

/**
 * The error of a server that ends because of its files. `reason` is that of the core; it names the file. Undefined if
 * the files are not the cause.
 */
export function dataError(
  code: number,
  reason: string,
  configFile: string,
): StartupError | undefined {
  if (code === ServerExitCode.dataDirectory) {
    if (reason.includes('db.autocreate=false')) {
      return new StartupError('DATA_MISSING', code, {
        what: 'the data directory is empty',
        why: reason.replace(/^recovery failed: /, ''),
        whatToDo: 'if this server had data, mount its disk or restore a backup',
      });
    }
    if (reason === DIVERGED) {
      return new StartupError('DATA_DIVERGED', code, {
        what: 'the server stops, so that no client reads wrong data',
        why: `${reason}, and db.autoheal=false or an earlier repair in this epoch forbids a repair`,
        whatToDo:
          'compare the data of the servers. Start this one with db.autoheal=true to take the data of the leader',
      });
    }
    const isOtherVersion = /is a log of version \d|version \d+ is unknown/.test(reason);
    return new StartupError('DATA_DAMAGED', code, {
      what: 'the data cannot be read back, and was left as it is',
      why: reason.replace(/^recovery failed: /, ''),
      whatToDo:
        (isOtherVersion
          ? 'if a newer release wrote the file, start that release. If not, the file is damaged. '
          : '') +
        `\`umpire server check ${configFile}\` examines every file. \`umpire server salvage ${configFile}\` ` +
        `keeps the transactions before the damage, and sets the old files aside. ${RESTORE_ADVICE}`,
    });
  }
  const advice = fileAdvice[/ failed: ([a-z-]+) \(/.exec(reason)?.[1] ?? ''];
  if (advice === undefined) return undefined;
  return new StartupError('DATA_NOT_WRITTEN', code, {
    what: `the server stops, because ${advice.meaning}; what it has acknowledged is on disk`,
    why: reason,
    whatToDo: advice.whatToDo,
  });
}

const fileAdvice: Readonly<
  Record<string, { readonly meaning: string; readonly whatToDo: string }>
> = {
  'no-space': {
    meaning: 'the disk is full',
    whatToDo: 'free space (df -h shows it), then start the server again',
  },
  denied: {
    meaning: 'a file may not be written',
    whatToDo: 'make the directory writable, and see with mount whether the disk is read-only',
  },
  'io-error': {
    meaning: 'the disk has failed',
    whatToDo:
      'see the log of the kernel (dmesg), replace the disk if it is broken, then start again',
  },
};

interface BindAdvice {
  readonly meaning: string;
  readonly clientPort: string;
  readonly peerPort: string;
}

const stopOther = 'stop what uses the port (ss -ltnp shows it), or choose another in zoo.cfg';
const needsPrivilege = 'choose a port above 1023, or allow this process to open lower ones';
const wrongName = 'correct the name in zoo.cfg, or in the DNS';

const bindAdvice: Readonly<Record<string, BindAdvice>> = {
  EADDRINUSE: {
    meaning: 'another process uses it',
    clientPort: stopOther,
    peerPort: stopOther,
  },
  EADDRNOTAVAIL: {
    meaning: 'this machine does not have the address',
    clientPort: 'correct clientPortAddress, or remove it to listen on all addresses',
    peerPort: 'set quorumListenOnAllIPs=true, or correct the server line of this server',
  },
  EACCES: {
    meaning: 'this user may not open it',
    clientPort: needsPrivilege,
    peerPort: needsPrivilege,
  },
  ENOTFOUND: {
    meaning: 'the name has no address',
    clientPort: wrongName,
    peerPort: `${wrongName}; electionPortBindRetry=0 waits for it`,
  },
  EAI_AGAIN: {
    meaning: 'the DNS does not answer',
    clientPort: 'try again when the DNS answers',
    peerPort: 'try again when the DNS answers; electionPortBindRetry=0 waits for it',
  },
};
