/** An instance of a service, in Eureka's JSON. Fields that the registry does not need are kept as they came. */
import * as z from 'zod';

const instanceSchema = z.looseObject({
  app: z.string().min(1),
  instanceId: z.string().min(1).optional(),
  hostName: z.string().min(1),
  status: z.string().default('UP'),
  overriddenStatus: z.string().optional(),
  /** Milliseconds since 1970 on the clock of the instance. */
  lastDirtyTimestamp: z.coerce.number().optional(),
  /** Nacos' rules apply to the lease. */
  nacos: z
    .looseObject({
      clusterName: z.string(),
      weight: z.number(),
      namespace: z.string().optional(),
      service: z.string().optional(),
    })
    .optional(),
  leaseInfo: z.looseObject({ durationInSecs: z.coerce.number().optional() }).optional(),
});

export type Instance = z.infer<typeof instanceSchema> & {
  readonly instanceId: string;
  readonly lastDirtyTimestamp: number;
};

/** Undefined if it is not an instance. Names of applications are written in capital letters. */
export function readInstance(value: unknown, wallMs: number): Instance | undefined {
  const parsed = instanceSchema.safeParse(value).data;
  if (parsed === undefined) return undefined;
  return {
    ...parsed,
    app: parsed.app.toUpperCase(),
    instanceId: parsed.instanceId ?? parsed.hostName,
    lastDirtyTimestamp: parsed.lastDirtyTimestamp ?? wallMs,
  };
}

export const DEFAULT_NAMESPACE = 'public';
export const DEFAULT_CLUSTER = 'DEFAULT';

/** Identifies one of Nacos' instances within its service. */
export interface NacosPlace {
  /** `ip:port`. */
  readonly address: string;
  readonly cluster: string;
  readonly namespace: string;
}

export function qualifiedId({ address, cluster, namespace }: NacosPlace): string {
  const escaped = (name: string): string =>
    name.replace(/[%#]/g, (sign) => encodeURIComponent(sign));
  return `${address}#${escaped(cluster)}#${escaped(namespace)}`;
}

/** Eureka's instances are in the default namespace. One of Nacos' that was stored without a namespace is in all. */
export function isInNamespace({ nacos }: Instance, namespace: string): boolean {
  return namespace === (nacos === undefined ? DEFAULT_NAMESPACE : (nacos.namespace ?? namespace));
}

/** Eureka's names are in capitals, and Nacos' are case-sensitive. An instance that has no exact name is found by each spelling. */
export function isOfService({ app, nacos }: Instance, service: string): boolean {
  return app === service.toUpperCase() && (nacos?.service ?? service) === service;
}

export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
