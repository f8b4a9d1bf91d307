/** `BroadcastChannel` among the channels of one guest, which has no workers. */
import { guest, perGuest } from './guest.ts';

const channels = perGuest(() => new Set<BroadcastChannel>());

export class BroadcastChannel extends EventTarget {
  readonly name: string;
  onmessage: ((event: Event) => void) | null = null;
  onmessageerror: unknown = null;

  constructor(name: string) {
    super();
    this.name = `${name}`;
    this.addEventListener('message', (event) => this.onmessage?.(event));
    channels().add(this);
    this.ref();
  }

  postMessage(message: unknown): void {
    if (!channels().has(this))
      throw new DOMException('BroadcastChannel is closed.', 'InvalidStateError');
    for (const other of channels()) {
      if (other === this || other.name !== this.name) continue;
      const event = Object.assign(new Event('message'), { data: structuredClone(message) });
      guest().post(() => channels().has(other) && other.dispatchEvent(event));
    }
  }

  close(): void {
    channels().delete(this.unref());
  }

  ref(): this {
    if (channels().has(this)) guest().references.add(this);
    return this;
  }

  unref(): this {
    guest().references.delete(this);
    return this;
  }
}
