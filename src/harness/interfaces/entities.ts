/** An entity is something that one request creates and others use, such as an order. */

export type EntityId = string | number;

/** By reference. A reference is a kind, such as `account`, or a further entity of that kind, such as `account:2`. */
export type Entities = Readonly<Record<string, EntityId>>;

export interface CreatedEntity {
  readonly kind: string;
  readonly id: EntityId;
}

export const kindOfReference = (reference: string): string => reference.replace(/:\d+$/, '');

declare module '../../checker/history.ts' {
  interface HistoryEntry {
    /** The entities that the operation uses. */
    readonly entities?: Entities;
    readonly created?: CreatedEntity;
  }
}
