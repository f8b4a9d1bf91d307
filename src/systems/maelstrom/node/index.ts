/** `umpire/node`: write a node for Maelstrom's protocol. */
export { RpcError } from './errors.ts';
export type { Body, Message } from './message.ts';
export { defineNode, Node, type NodeDefinition, type Steps } from './node.ts';
export { serve } from './serve.ts';
