/**
 * One server as a core: events in, effects out. It reads its disk back, then serves alone or as a member
 * of an ensemble. This file only routes; the protocol is in the parts that it wires together.
 */

import type { Core, Effects } from '../../base/core.ts';
import { LogMessage } from '../../base/log-message.ts';
import type { ProtocolState, RoleName } from '../../wire/protocol-event.ts';
import { formatHex, ZXID_NONE } from '../../wire/zxid.ts';
import type { TreeAcls } from './access/acl.ts';
import { ClientPort } from './clients/client-port.ts';
import type { ServerConfig } from './context/config.ts';
import type { Holdings } from './context/holdings.ts';
import { type Host, noHost } from './context/host.ts';
import { Listener, type ServerEffect, type ServerEvent } from './context/seam.ts';
import { ServerContext } from './context/server-context.ts';
import { ServerMetrics } from './context/server-metrics.ts';
import { Membership } from './membership/membership.ts';
import { MembershipFiles } from './membership/membership-files.ts';
import { FourLetterWords, type WordTarget } from './monitoring/four-letter-words.ts';
import { type ServerStatus, serverStatus } from './monitoring/server-status.ts';
import { QuorumVerifier } from './quorum/quorum-verifier.ts';
import { DataCommands } from './replica/data-commands.ts';
import { Replica } from './replica/replica.ts';
import { purgeRegularly } from './storage/automatic-purge.ts';
import { Storage } from './storage/storage.ts';
import { Peer } from './zab/peer.ts';
import { Standalone } from './zab/standalone.ts';

const EXIT_DATA_DIR = 3;
const EXIT_BIND = 14;

interface Life {
  readonly context: ServerContext;
  readonly replica: Replica;
  readonly clientPort: ClientPort;
  readonly startedMs: number;
  peer: Peer | undefined;
  /** Set if the members of the ensemble can change. */
  membership: Membership | undefined;
  standalone: Standalone | undefined;
  readonly commands: DataCommands;
}

export class Server implements Core<ServerEvent, ServerEffect>, WordTarget {
  readonly config: ServerConfig;
  readonly #host: Host;
  readonly #words: FourLetterWords;
  #life: Life | undefined;

  constructor(config: ServerConfig, host: Host = noHost) {
    this.config = config;
    this.#host = host;
    this.#words = new FourLetterWords(this);
  }

  step(event: ServerEvent, effects: Effects<ServerEffect>): void {
    if (event.type === 'started') {
      this.#start(event, effects);
      return;
    }
    const life = this.#life;
    if (life === undefined || life.context.isHalted) return;
    life.context.enter(event.now, event.wallMs, effects);
    this.#handle(life, event);
    life.context.leave();
  }

  #start(event: Extract<ServerEvent, { type: 'started' }>, effects: Effects<ServerEffect>): void {
    const context = new ServerContext(this.config, event, () => this.#protocolState());
    const replica = new Replica(context, new Storage(context));
    const clientPort = new ClientPort(context, replica, (word, argument) =>
      this.#words.answer(word, argument),
    );
    const commands = new DataCommands({
      context,
      replica,
      isServing: () => clientPort.isServing,
      canLead: () => this.#life?.peer?.canLead ?? true,
      suspend: () => this.#suspend(),
      resume: () => this.#resume(),
    });
    this.#life = {
      commands,
      context,
      replica,
      clientPort,
      startedMs: event.now,
      peer: undefined,
      membership: undefined,
      standalone: undefined,
    };
    context.enter(event.now, event.wallMs, effects);
    clientPort.listen();
    this.#boot(this.#life);
    if (this.config.isTraced) this.#tickClock(this.#life);
    context.leave();
  }

  /** Traces the clock once a tick, in every role, so that an observer can compare the clocks of servers. */
  #tickClock(life: Life): void {
    const { context, clientPort } = life;
    context.setTimer('clock-tick', this.config.tickTimeMs, () => {
      const isIdle = clientPort.isServing && clientPort.connections.size === 0;
      context.trace('ClockTicked', isIdle ? { held: heldIn(life) } : {});
      this.#tickClock(life);
    });
  }

  #boot(life: Life): void {
    const { context, replica, clientPort } = life;
    const { servers, groups, membershipVersion, reconfig } = this.config;
    replica.recoverToLook((recovered) => {
      if (!recovered.ok && replica.storage.health !== 'damaged') {
        context.halt(EXIT_DATA_DIR, `recovery failed: ${recovered.reason}`);
        return;
      }
      if (recovered.ok)
        context.log('info', LogMessage.recovered, { zxid: formatHex(replica.storage.lastLogged) });
      replica.storage.witnessRegularly();
      purgeRegularly(context, replica.storage);
      if (servers.length === 0) {
        life.standalone = new Standalone(context, replica, clientPort);
        return;
      }
      const files = reconfig && new MembershipFiles(context, reconfig.configFile);
      const configured = new QuorumVerifier(servers, membershipVersion, groups);
      const membership = new Membership(this.config.sid, configured, files);
      if (files !== undefined) life.membership = membership;
      membership.load(() => {
        const { version, voters } = membership.active;
        if (version > 0n && files !== undefined) {
          context.trace('MembersActivated', { version, voters: [...voters] });
        }
        replica.onRecovered = () => {
          membership.alignWith(replica);
          // Members in the tree count as part of the history, so it must not get those of a file alone.
          const { active, latest } = membership;
          const shown = latest.version <= replica.lastProcessed ? latest : active;
          replica.showMembers(files === undefined ? configured : shown);
        };
        replica.onRecovered();
        life.peer = new Peer({ context, replica, clientPort, membership });
        life.peer.onJoined = () => life.commands.quorumJoined();
        life.peer.start();
      });
    });
  }

  /** Ends the role, because other data is restored. */
  #suspend(): void {
    const life = this.#life;
    life?.standalone?.stop();
    life?.clientPort.stopServing();
    life?.peer?.suspend();
  }

  #resume(): void {
    const life = this.#life;
    if (life === undefined) return;
    const { context, replica, clientPort, peer } = life;
    if (peer !== undefined) {
      peer.resume();
      return;
    }
    replica.recover((recovered) => {
      if (recovered.ok) life.standalone = new Standalone(context, replica, clientPort);
      else context.halt(EXIT_DATA_DIR, `recovery failed: ${recovered.reason}`);
    });
  }

  #handle(life: Life, event: ServerEvent): void {
    switch (event.type) {
      case 'timer-fired':
        life.context.timerFired(event.timer);
        return;
      case 'file-completed':
        life.context.fileCompleted(event);
        return;
      case 'connection-accepted':
        this.#accepted(life, event);
        return;
      case 'listening':
        life.peer?.listening(event.listener);
        return;
      case 'listen-failed':
        if (life.peer?.listenFailed(event.listener, event.reason) === true) return;
        if (life.clientPort.listeners.failed(event.listener, event.reason)) return;
        life.context.halt(EXIT_BIND, `the client port cannot be opened: ${event.reason}`);
        return;
      case 'turn-ended':
        life.context.turnEnded();
        return;
      case 'stop-requested':
        this.#stop(life);
        return;
      case 'command-asked':
        life.commands.run(event.command, event.argument, (answer) =>
          life.context.answerCommand(event.id, answer),
        );
        return;
      case 'started':
        return;
      default:
        if (life.clientPort.owns(event.connection)) life.clientPort.handle(event);
        else life.peer?.handle(event);
    }
  }

  #accepted(life: Life, event: Extract<ServerEvent, { type: 'connection-accepted' }>): void {
    const { listener } = event;
    if (listener === Listener.client || listener === Listener.secureClient) {
      life.clientPort.accepted(event);
    } else if (listener === Listener.election) life.peer?.electionAccepted(event);
    else if (life.peer?.accepted(event.connection, listener) !== true) {
      life.context.close(event.connection);
    }
  }

  /**
   * Stops the server after all logged transactions are flushed. So a clean stop loses nothing, acknowledged
   * or not.
   */
  #stop(life: Life): void {
    const { context, replica, clientPort } = life;
    clientPort.stopServing();
    life.peer?.stop();
    replica.storage.close(() => {
      context.log('info', 'stopped');
      context.halt(0, 'stop requested');
    });
  }

  get roleName(): RoleName {
    const life = this.#life;
    if (life === undefined || life.context.isHalted) return 'stopped';
    if (life.standalone !== undefined) return 'standalone';
    return life.peer?.roleName ?? 'looking';
  }

  #protocolState(): ProtocolState {
    const storage = this.#life?.replica.storage;
    return {
      role: this.roleName,
      acceptedEpoch: storage?.acceptedEpoch ?? 0,
      currentEpoch: storage?.currentEpoch ?? 0,
      lastLogged: formatHex(storage?.lastLogged ?? ZXID_NONE),
      lastFlushed: formatHex(storage?.lastFlushed ?? ZXID_NONE),
      lastApplied: formatHex(this.#life?.replica.lastInMemory ?? ZXID_NONE),
    };
  }

  /** The ACLs that guard the commands for all data: that of `/`, and all that are in use. Undefined before the start. */
  acls(): TreeAcls | undefined {
    const tree = this.#life?.replica.database.tree;
    const root = tree?.get('/');
    return tree && root && { root: tree.acl(root), all: tree.clientAcls() };
  }

  resetStats(): void {
    this.#life?.context.metrics.reset();
  }

  resetConnectionStats(): void {
    for (const connection of this.#life?.clientPort.connections.values() ?? []) {
      connection.resetStats();
    }
  }

  status(): ServerStatus {
    const life = this.#life;
    const leader = life?.peer?.leader;
    const members = life?.membership?.active;
    return serverStatus({
      config: members === undefined ? this.config : withMembers(this.config, members),
      host: this.#host,
      metrics: life?.context.metrics ?? new ServerMetrics(),
      roleName: this.roleName,
      replica: life?.replica,
      clientPort: life?.clientPort,
      leader,
      leaderSid: life?.peer?.leaderSid,
      tracker: life?.standalone?.tracker ?? leader?.tracker,
      now: life?.context.now() ?? 0,
      wallMs: life?.context.wallMs() ?? 0,
      startedMs: life?.startedMs ?? 0,
    });
  }
}

function heldIn({ context, replica, clientPort, peer, standalone }: Life): Holdings {
  const all = {
    ...context.holdings,
    ...replica.storage.holdings,
    ...clientPort.holdings,
    ...(peer ?? standalone)?.holdings,
    'views of the tree': Number(replica.database.tree.isViewOpen),
  };
  return Object.fromEntries(Object.entries(all).filter(([, count]) => count !== 0));
}

/** The configuration as it would be read from the files now. */
function withMembers(config: ServerConfig, { members, version }: QuorumVerifier): ServerConfig {
  return { ...config, servers: [...members.values()], membershipVersion: version };
}
