/**
 * The parts of Node.js 26 that the simulation has been checked against. A later version may reach the real machine through
 * any other part, so that part is refused.
 */
import { runInNewContext } from 'node:vm';
import { binding } from './bindings.ts';

/** Each word is a regular expression for a whole name. */
const names = (words: string): RegExp => new RegExp(`^(${words.trim().replace(/\s+/g, '|')})$`);

/** These modules only compute, or act through the patches of `globals.ts`. */
export const PASSED_MODULES = names(`
  assert(/strict)? async_hooks buffer constants crypto diagnostics_channel events fs(/promises)? https? net path(/posix|/win32)?
  punycode querystring readline(/promises)? stream(/consumers|/promises|/web)? string_decoder timers(/promises)? url util(/types)? zlib`);

const FS = `(access appendFile [fl]?chmod [fl]?chown close copyFile exists fdatasync [fl]?stat fsync f?truncate glob link [fl]?utimes
  mkdir mkdtemp(Disposable)? open opendir readv? readdir readFile readlink realpath rename rm rmdir statfs symlink unlink writev?
  writeFile)(Sync)? (create|File)?(Read|Write)Stream Utf8Stream Dir Dirent Stats unwatchFile _toUnixTimestamp [FRWX]_OK constants promises`;
const HTTP = `Agent globalAgent Server createServer get request ClientRequest (Incoming|Outgoing)Message ServerResponse METHODS
  STATUS_CODES (validate|isValid)Header(Name|Value) websocket(Mask|Unmask)
  setMaxIdleHTTPParsers maxHeaderSize _connectionListener WebSocket (Close|Message)Event`;

/** The exports that are passed unless `builtins.ts` replaces them, for each module that has native code for files, the network, time or randomness below it. */
export const PASSED_EXPORTS: Readonly<Record<string, RegExp>> = {
  fs: names(FS),
  'fs/promises': names(FS),
  http: names(HTTP),
  https: names(HTTP),
  net: names(`Server Socket Stream connect create(Connection|Server) BlockList SocketAddress isIP(v4|v6)?
    [gs]etDefaultAutoSelectFamily(AttemptTimeout)? _createServerHandle _normalizeArgs _setSimultaneousAccepts`),
  'timers/promises': names('set(Timeout|Interval|Immediate) scheduler'),
  crypto:
    names(`(create)?(Cipher|Decipher)(iv)? (create)?(Hash|Hmac|Sign|Verify) create(Mac|(Private|Public|Secret)Key) hash sign verify
    (checkPrime|hkdf|pbkdf2|scrypt|argon2)(Sync)? diffieHellman decapsulate private(De|En)crypt publicDecrypt timingSafeEqual
    get(Ciphers|CipherInfo|Curves|Hashes|Macs|Fips) fips constants prng rng pseudoRandomBytes KeyObject (X509)?Certificate parsePKCS12 secureHeapUsed`),
  util: names(`_errnoException _exceptionWithHostPort _extend aborted callbackify promisify debounce debug(log)? deprecate diff
    format(WithOptions)? getCallSites? getSystemError(Map|Name|Message) convertProcessSignalToExitCode inherits inspect is[A-Z]\\w+ log
    markPromiseAsHandled MIME(Type|Params) parseEnv stripVTControlCharacters styleText Text(De|En)coder toUSVString
    transferableAbort(Signal|Controller) types`),
  zlib: names(`(create)?((De|In)flate(Raw)?|Gzip|Gunzip|Unzip|(Brotli|Zstd)(Compress|Decompress)) crc32 constants codes Z_\\w+
    ((de|in)flate(Raw)?|gzip|gunzip|unzip|(brotli|zstd)(Compress|Decompress))(Sync)?`),
};

/** The globals that are passed or replaced. The breakpoints of `--break-at` use the last one. */
export const KNOWN_GLOBALS = names(`
  Object Function Array Number Boolean String Symbol BigInt Date Temporal Promise RegExp JSON Math Intl Proxy Reflect Iterator \\w*Error
  (Big)?(Int|Uint|Float)\\d+(Clamped)?Array (Shared)?ArrayBuffer DataView Atomics WebAssembly (Weak)?(Map|Set) WeakRef FinalizationRegistry
  (Async)?DisposableStack parse(Float|Int) Infinity NaN undefined is(Finite|NaN) eval (de|en)codeURI(Component)? (un)?escape global(This)?
  console process Buffer (set|clear)(Timeout|Interval|Immediate) queueMicrotask structuredClone atob btoa URL(SearchParams|Pattern)?
  DOMException Abort(Controller|Signal) (Custom|Message|Close|Error)?Event Event(Target|Source) Text(De|En)coder(Stream)? Blob File
  (Readable|Writable|Transform|Compression|Decompression)(Byte)?Stream(Default|BYOB)?(Controller|Reader|Writer|Request)?
  (ByteLength|Count)QueuingStrategy (Broadcast|Message)Channel MessagePort fetch FormData Headers Request Response WebSocket
  performance Performance(Entry|Mark|Measure|Observer|ObserverEntryList|ResourceTiming)? crypto Crypto CryptoKey SubtleCrypto
  navigator Navigator localStorage Storage [$][$]umpireBreak`);

/** The methods of a native socket that are replaced, or that do nothing before it has a socket of the system. */
export const KNOWN_SOCKET_METHODS =
  names(`open listen (bind|connect)6? get(sock|peer)name reset fchmod
  set(NoDelay|KeepAlive|SimultaneousAccepts|PendingInstances) [gs]etTypeOfService`);

const FILE_AND_SOCKET_SOURCES =
  /^(internal\/)?(fs|net|timers|https?|_http_\w+|stream_base_commons)(\/|$)/;
const KNOWN_BINDINGS =
  names(`fs fs_dir fs_event_wrap (cares|pipe|stream|tcp)_wrap http_parser timers
  buffer config constants errors symbols task_queue trace_events types util uv`);
const KNOWN_CLASSES = names(`FSReqCallback FileHandle StatWatcher (CpDir|ReadFile|WriteFile)Job
  (TCP|Pipe)(ConnectWrap)? (Shutdown|Write|LibuvStream)Wrap`);
/** Node's modules take these functions out of the native layer when they load. Only its own loader, `fs.readFile` and sockets with `fd` call them. */
const KNOWN_KEPT = names(
  'internalModule(Stat|ReadJSON) legacyMainResolve getFormatOfExtensionlessFile read close writeBuffer',
);

let inSources: readonly string[] | undefined;

/** The names in Node's own sources that would bypass the patches: other native layers, and native functions that a module keeps. */
function unknownInSources(): string[] {
  const sources = Object.entries(binding('natives')).filter(([name]) =>
    FILE_AND_SOCKET_SOURCES.test(name),
  );
  const all = (pattern: RegExp): string[] =>
    sources.flatMap(([, text]) => Array.from(text.matchAll(pattern), ([, found = '']) => found));
  const kept = all(/const \{([^{}]*)\} = (?:binding|fsBinding|internalBinding\('fs'\));/g)
    .flatMap((list) => list.match(/\b[a-z]\w*/g) ?? [])
    .filter((name) => typeof Reflect.get(binding('fs'), name) === 'function');
  return [
    ...all(/internalBinding\('(\w+)'\)/g).filter((name) => !KNOWN_BINDINGS.test(name)),
    ...kept.filter((name) => !KNOWN_KEPT.test(name)).map((name) => `fs.${name}`),
  ];
}

/** The parts of the native layer that cannot be refused at their use, because Node's modules hold them already. */
export function unknownNativeParts(): string[] {
  inSources ??= unknownInSources();
  const members = (['fs', 'tcp_wrap', 'pipe_wrap', 'stream_wrap'] as const).flatMap((layer) =>
    Object.entries(binding(layer))
      .filter(([name, member]) => typeof member === 'function' && !KNOWN_CLASSES.test(name))
      // `patchFiles` replaces or refuses each function of its layer.
      .filter(([name]) => layer !== 'fs' || /^[A-Z]/.test(name))
      .map(([name]) => `${layer}.${name}`),
  );
  return [...new Set([...inSources, ...members])];
}

let ofNode: ReadonlySet<string> | undefined;

/** False for a global that a test runner or a module of the harness has added. */
export function isGlobalOfNode(name: string): boolean {
  ofNode ??= new Set([
    ...runInNewContext('Object.getOwnPropertyNames(globalThis)'),
    ...Object.entries(binding('natives'))
      .filter(([file]) => /^internal\/(bootstrap\/|process\/pre_execution)/.test(file))
      .flatMap(([, text]) => text.match(/(?<=')\w+(?=')/g) ?? []),
  ]);
  return ofNode.has(name);
}
