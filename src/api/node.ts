/** `umpire/node`: nodes for Maelstrom's protocol. */

export { RpcError } from '../systems/maelstrom/node/errors.ts';
export type { Body, Message } from '../systems/maelstrom/node/message.ts';
export {
  defineNode,
  Node,
  type NodeDefinition,
  type Steps,
} from '../systems/maelstrom/node/node.ts';
export { serve } from '../systems/maelstrom/node/serve.ts';
