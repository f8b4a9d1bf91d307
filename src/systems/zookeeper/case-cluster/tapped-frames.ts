/** The frames of one direction of a client's connection, for a search that listens to its bytes. */
import { FrameReader } from '../../../wire/frame-reader.ts';

const FRAME_MAX_BYTES = 1 << 20;

export interface TappedFrame {
  /** The frame comes without its length. */
  readonly frame: Uint8Array;
  /** The first frame of each direction belongs to the handshake, and has no header. */
  readonly isHandshake: boolean;
}

export class TappedFrames {
  readonly #reader = new FrameReader(FRAME_MAX_BYTES);
  #count = 0;

  /** Yields the frames that these bytes complete. */
  *take(bytes: Uint8Array): Generator<TappedFrame, void> {
    this.#reader.push(bytes);
    for (let frame = this.#reader.next(); frame !== undefined; frame = this.#reader.next())
      yield { frame, isHandshake: this.#count++ === 0 };
  }
}
