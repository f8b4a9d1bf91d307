/**
 * Draws one moment of a message trace: nodes with their roles and faults, clients with their operations, the machines of
 * services, and the last message of each link. Nodes stand in two columns, one for each side of the partition. If there are
 * services, these take the right column.
 */
import {
  clientNumber,
  type Endpoint,
  type Link,
  linkKey,
  type MessageTrace,
  TEST_ENDPOINT,
  type TracedMessage,
} from '../../harness/message-trace.ts';
import { emptyStrip, type Pen } from './canvas.ts';
import { operationText } from './columns.ts';
import { drawDot, drawTraffic, type Picture, type Place, routeBetween } from './draw-traffic.ts';
import { fitText, type Scene } from './scene.ts';

const ROW = 84;
const NODE_RADIUS = 19;
const CLIENT_RADIUS = 10;
/** Most messages are too fast for the eye, so they stay for so many microseconds. */
const LINGER_US = 500_000;
const LOST_US = 1_500_000;
/** Narrower pictures have no room for the texts of messages and operations. */
const WIDE = 600;

const isNode = (end: Endpoint): end is number => typeof end === 'number';
const isClient = (end: Endpoint): boolean => clientNumber(end) !== undefined;
export const isOfTest = (end: Endpoint): boolean => end === TEST_ENDPOINT || isClient(end);

export class MessageStage {
  readonly #scene: Scene;
  readonly #trace: MessageTrace;
  readonly #violationUs: number;
  readonly #hasServices: boolean;
  /** From left to right: clients, nodes, nodes or services, clients. */
  readonly #columns: readonly (readonly Endpoint[])[];

  /** `shown` has the messages that the reader has chosen. */
  constructor(scene: Scene, whole: MessageTrace, shown: MessageTrace, violationUs: number) {
    const { cut, nodes } = scene.payload;
    const endsOf = ({ messages }: MessageTrace): Endpoint[] => [
      ...new Set(messages.flatMap(({ from, to }) => [from, to])),
    ];
    const all = Array.from({ length: nodes }, (_, index) => index + 1);
    const services = endsOf(whole).filter((end) => !isNode(end) && !isOfTest(end));
    const halves = [all.slice(0, Math.ceil(nodes / 2)), all.slice(Math.ceil(nodes / 2))] as const;
    const [left, right] = services.length > 0 ? [all, services.sort()] : (cut?.sides ?? halves);
    // A client stands beside the node that it last called before the violation.
    const calls = shown.messages.filter(({ from }) => isOfTest(from));
    const homes = new Map(
      [...calls, ...calls.filter(({ sentUs }) => sentUs <= violationUs)].map(({ from, to }) => [
        from,
        to,
      ]),
    );
    const order: readonly Endpoint[] = [...left, ...right];
    const rank = (client: Endpoint): number => order.indexOf(homes.get(client) ?? 0);
    const clients = endsOf(shown)
      .filter(isOfTest)
      .sort((a, b) => rank(a) - rank(b));
    const isRight = (client: Endpoint): boolean => isClient(client) && rank(client) >= left.length;
    this.#columns = [clients.filter((one) => !isRight(one)), left, right, clients.filter(isRight)];
    this.#hasServices = services.length > 0;
    this.#scene = scene;
    this.#trace = shown;
    this.#violationUs = violationUs;
  }

  /** Returns the two sides if the picture has a wall between them. */
  draw(canvas: HTMLCanvasElement, atUs: number): readonly (readonly number[])[] | undefined {
    const { theme, payload } = this.#scene;
    const heights = this.#columns.map(({ length }, column) =>
      column % 3 === 0 ? Math.min(520, 28 * length) : ROW * length,
    );
    const height = Math.max(...heights, this.#hasServices ? 0 : 3 * ROW);
    const pen = emptyStrip(canvas, height);
    const width = canvas.clientWidth;
    const places = new Map<Endpoint, Place>();
    for (const [column, members] of this.#columns.entries()) {
      const x = [40, width * 0.31, width * 0.69, width - 40][column] as number;
      for (const [row, end] of members.entries()) {
        places.set(end, { x, y: ((height - 24) * (row + 0.5)) / members.length });
      }
    }
    const latest = this.#latestMessages(atUs);
    const open = this.#trace.cuts.filter(
      (cut) =>
        cut.fromUs <= atUs &&
        atUs < (cut.toUs ?? Infinity) &&
        places.has(cut.from) &&
        places.has(cut.to),
    );
    const cutKeys = new Set(open.map(linkKey));
    const links = [...latest.filter((link) => !cutKeys.has(linkKey(link))), ...open].map(
      (link) => ({ ...link, isCut: cutKeys.has(linkKey(link)) }),
    );
    const side = payload.cut?.sides[0] ?? [];
    const across = links.filter(
      ({ from, to }) => isNode(from) && isNode(to) && side.includes(from) !== side.includes(to),
    );
    const hasWall = !this.#hasServices && across.length > 0 && across.every(({ isCut }) => isCut);
    const picture: Picture = {
      pen,
      colors: theme,
      wall: hasWall ? { axis: 'x', at: width / 2 } : undefined,
      links,
      route: ({ from, to }) => {
        const [start, end] = [places.get(from) as Place, places.get(to) as Place];
        // A route within a column bends towards the middle, so that it passes no other node.
        const side = start.x < width / 2 ? 1 : -1;
        const bow =
          start.x === end.x
            ? side * Math.min(width / 9, 4 * Math.sqrt(Math.abs(end.y - start.y)))
            : 0;
        return routeBetween(rim(from, start, end.x + bow), rim(to, end, start.x + bow), bow);
      },
    };
    drawTraffic(picture, this.#trace, atUs);
    pen.font = '12px system-ui, sans-serif';
    pen.textAlign = 'center';
    pen.textBaseline = 'middle';
    this.#drawLabels(picture, latest, atUs, width);
    for (const [end, place] of places) {
      const client = clientNumber(end);
      if (isNode(end)) this.#drawNode(pen, end, place, atUs);
      else if (client === undefined) this.#drawMachine(pen, end, place);
      else this.#drawClient(pen, client, place, atUs, width);
    }
    return hasWall ? payload.cut?.sides : undefined;
  }

  /** Returns the last message of each link. A loss stays for a while, and a client has only its newest link. */
  #latestMessages(atUs: number): readonly TracedMessage[] {
    const latest = new Map<Endpoint, TracedMessage>();
    for (const message of this.#trace.messages) {
      if (message.sentUs > atUs) break;
      const key = [message.from, message.to].find(isClient) ?? linkKey(message);
      const before = latest.get(key);
      const isLossShown = before?.arrivedUs === null && atUs < before.sentUs + LINGER_US;
      if (!isLossShown || message.arrivedUs === null) latest.set(key, message);
    }
    return [...latest.values()];
  }

  #drawLabels(
    picture: Picture,
    latest: readonly TracedMessage[],
    atUs: number,
    width: number,
  ): void {
    const { pen } = picture;
    const { theme } = this.#scene;
    const taken: (Place & { readonly half: number })[] = [];
    const isLost = ({ arrivedUs }: TracedMessage): number => Number(arrivedUs === null);
    for (const message of latest.toSorted((a, b) => isLost(b) - isLost(a))) {
      const { from, to, sentUs, arrivedUs } = message;
      if (atUs > (arrivedUs === null ? sentUs + LOST_US : arrivedUs + LINGER_US)) continue;
      const route = picture.route(message);
      if (arrivedUs !== null && arrivedUs <= atUs) drawDot(picture, route(1), message.text);
      const { x, y } = route(labelShare(message));
      pen.fillStyle = arrivedUs === null ? theme.violation : theme.accent;
      if (arrivedUs === null) pen.fillText('✕', x, y);
      // A client's operation says more than its messages do.
      if (width < WIDE || isClient(from) || isClient(to)) continue;
      const text = fitText(pen, message.text, width / 5);
      const half = pen.measureText(text).width / 2;
      if (taken.some((one) => Math.abs(one.y - y) < 13 && Math.abs(one.x - x) < one.half + half))
        continue;
      taken.push({ x, y, half });
      pen.fillText(text, x, y - 12);
    }
  }

  #drawNode(pen: Pen, node: number, { x, y }: Place, atUs: number): void {
    const { theme, payload } = this.#scene;
    const atNs = atUs * 1000;
    const span = payload.spans.findLast(
      (one) => one.node === node && one.from <= atNs && atNs <= one.to,
    );
    // Only ZooKeeper's servers report their roles.
    const { role, epoch } = span ?? { role: payload.spans.length > 0 ? 'down' : '', epoch: 0 };
    const color = theme.epochs[(Math.max(1, epoch) - 1) % theme.epochs.length] ?? theme.ink;
    const isLeading = role === 'leading' || role === 'standalone';
    const isServing = isLeading || role === 'following' || role === 'observing';
    pen.setLineDash(isServing || role === '' ? [] : [3, 4]);
    circle(
      pen,
      { x, y },
      NODE_RADIUS,
      isServing ? color : theme.quiet,
      isLeading ? color : theme.panel,
    );
    pen.setLineDash([]);
    if (atUs >= this.#violationUs && payload.anomalies[payload.main]?.nodes.includes(node)) {
      circle(pen, { x, y }, NODE_RADIUS + 5, theme.violation);
    }
    const words = isLeading ? `leader, epoch ${epoch}` : isServing ? `epoch ${epoch}` : role;
    const faults = payload.faults.filter(
      ({ nodes, applied, healed }) =>
        nodes.includes(node) && (applied ?? Infinity) <= atNs && atNs < (healed ?? Infinity),
    );
    const below = y + NODE_RADIUS + 13;
    pen.fillStyle = theme.ink;
    pen.fillText(words, x, below);
    pen.fillStyle = theme.fault;
    pen.fillText(
      fitText(pen, faults.map(({ kind }) => kind).join(', '), 150),
      x,
      below + (words === '' ? 0 : 14),
    );
    pen.save();
    pen.font = '600 15px system-ui, sans-serif';
    pen.fillStyle = isLeading ? theme.panel : theme.ink;
    pen.fillText(this.#trace.nodeNames[node - 1]?.split(' ').at(-1) ?? '', x, y + 1);
    pen.restore();
  }

  #drawMachine(pen: Pen, name: string, { x, y }: Place): void {
    const { theme } = this.#scene;
    pen.beginPath();
    pen.roundRect(x - NODE_RADIUS - 4, y - 13, 2 * NODE_RADIUS + 8, 26, 6);
    pen.strokeStyle = theme.quiet;
    pen.lineWidth = 1.5;
    pen.stroke();
    pen.fillStyle = theme.ink;
    pen.fillText(name, x, y, 2 * NODE_RADIUS + 4);
  }

  #drawClient(pen: Pen, client: number, { x, y }: Place, atUs: number, width: number): void {
    const { theme, payload, operations, lanes } = this.#scene;
    const rows = lanes.find((lane) => lane.client === client)?.rows;
    const row = rows?.findLast((one) => (operations.start[one] as number) <= atUs * 1000);
    const isOpen = row !== undefined && (operations.end[row] as number) > atUs * 1000;
    circle(pen, { x, y }, CLIENT_RADIUS, isOpen ? theme.accent : theme.quiet, theme.page);
    const blamed = payload.anomalies[payload.main]?.rows ?? [];
    if (atUs >= this.#violationUs && blamed.some((one) => operations.client[one] === client)) {
      circle(pen, { x, y }, CLIENT_RADIUS + 4, theme.violation);
    }
    pen.fillStyle = theme.ink;
    pen.fillText(`${client}`, x, y + 0.5, 2 * CLIENT_RADIUS - 3);
    if (width < WIDE || row === undefined) return;
    const words = operationText(payload, operations, row);
    // The answer of an open operation is not there yet.
    const text = fitText(pen, isOpen ? (words.split(' → ')[0] ?? '') : words, width * 0.17);
    const offset = 22 + pen.measureText(text).width / 2;
    pen.fillStyle = isOpen ? theme.ink : theme.quiet;
    pen.fillText(text, x < width / 2 ? x + offset : x - offset, y);
  }
}

/** Returns the place beside an endpoint at which its links begin, on the side of `towardsX`. */
function rim(end: Endpoint, { x, y }: Place, towardsX: number): Place {
  const radius = isClient(end) ? CLIENT_RADIUS + 5 : NODE_RADIUS + 9;
  return { x: x + Math.sign(towardsX - x) * radius, y };
}

/** Links fan out from the nodes, so texts overlap least near them. */
const labelShare = ({ from, to }: Link): number => (isNode(to) && !isNode(from) ? 0.72 : 0.28);

function circle(
  pen: Pen,
  { x, y }: Place,
  radius: number,
  stroke: string,
  fill = 'transparent',
): void {
  pen.beginPath();
  pen.arc(x, y, radius, 0, 7);
  pen.fillStyle = fill;
  pen.fill();
  pen.strokeStyle = stroke;
  pen.lineWidth = radius > CLIENT_RADIUS ? 2.5 : 1.5;
  pen.stroke();
}
