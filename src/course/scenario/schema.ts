import * as z from 'zod';
import { createMachineSchema, machineSelectorSchema } from '../../checks/machine-selector.ts';
import { topologySchema } from '../../lab/state/topology-schema.ts';
import { clientKinds, usesServer } from '../../trial/client/spec.ts';
import { faultNames, getFaultKind, parameterNames } from '../../trial/faults/kinds/index.ts';
import { idSchema, LESSON_FORMAT, textSchema as text } from '../model/lesson.ts';

// The schema of a scenario file. See docs/ci/scenario-format.md.

/** The ways in which a cluster can fail a trial. */
export const findingKinds = [
  'lost-writes',
  'inconsistent-data',
  'two-active',
  'fence-race',
  'fencing',
  'outage',
  'failed-requests',
  'no-recovery',
  'failback',
] as const;
export type FindingKind = (typeof findingKinds)[number];

/** The words that a trial can use in place of a machine's name. */
export const roles = [
  'active',
  'first-active',
  'standby',
  'last-standby',
  'standbys',
  'nodes',
] as const;

const seconds = z.number().min(0).max(3600, 'expected at most 3600 seconds');

/** Returns a refinement that requires exactly one of some keys. */
const requireOneOf = (...keys: readonly string[]) =>
  z.refine<object>(
    (value) => keys.filter((key) => key in value).length === 1,
    `expected exactly one of the keys ${keys.join(', ')}`,
  );

const packageList = z
  .array(
    z
      .string()
      .regex(
        /^[a-z0-9][a-z0-9+.-]+(=\d[\w.+:~-]*)?$/,
        'expected the name of a Debian package, or NAME=VERSION',
      ),
  )
  .min(1);

const fileSchema = z
  .strictObject({
    from: text.optional(),
    content: z.string().optional(),
    to: z.string().regex(/^\/.*[^/]$/, 'expected the absolute path of a file'),
    on: machineSelectorSchema.default('nodes'),
    mode: z
      .string()
      .regex(/^[0-7]{3,4}$/, 'expected an octal mode such as "755"')
      .default('644'),
    template: z.boolean().default(true),
  })
  .check(requireOneOf('from', 'content'));

const setupStepSchema = z
  .strictObject({
    on: machineSelectorSchema.optional(),
    run: text.optional(),
    host: text.optional(),
    inputs: z.array(text).optional(),
  })
  .refine(
    (step) => ['on,run', 'host,inputs'].includes(Object.keys(step).sort().join()),
    'expected the keys "on" and "run", or the keys "host" and "inputs" (the files and directories that the command reads)',
  );

/** The keys of a client that apply to only one kind of request. */
const keysOfOneKind = {
  contains: 'http',
  method: 'http',
  body: 'http',
  mountOptions: 'nfs',
  connect: 'write',
  timeoutSeconds: 'write',
};

const clientSchema = z
  .strictObject({
    on: createMachineSchema().optional(),
    ping: z.ipv4('expected an IPv4 address').optional(),
    http: z
      .string()
      .refine(
        (url) =>
          /^https?:\/\/[^@/]+(\/|$)/.test(url) &&
          /^[!-~]+$/.test(url) &&
          URL.canParse(url.replace('$server', 'server')),
        'expected a URL such as http://{{vip}}/',
      )
      .optional(),
    nfs: z
      .string()
      .regex(/^\S+:\//, 'expected SERVER:/PATH')
      .optional(),
    postgresql: z
      .string()
      .regex(/^\w+ *=/, 'expected a connection string such as "host={{vip}} user=shop"')
      .optional(),
    connect: text.optional(),
    write: text.optional(),
    read: text.optional(),
    servers: machineSelectorSchema.optional(),
    timeoutSeconds: seconds.positive().optional(),
    method: z.enum(['GET', 'POST', 'PUT', 'PATCH']).optional(),
    body: text.optional(),
    contains: text.optional(),
    mountOptions: text.optional(),
    intervalSeconds: z.number().min(0.05).max(5).optional(),
  })
  .check(requireOneOf(...clientKinds))
  .superRefine((client, context) => {
    const refuse = (key: string, message: string) =>
      context.addIssue({ code: 'custom', path: [key], message });
    for (const [key, kind] of Object.entries(keysOfOneKind))
      if (key in client && !(kind in client)) refuse(key, `"${key}" needs the key "${kind}"`);
    const { ping, http, body = '', postgresql, connect, write, read, servers } = client;
    if (read && (ping || (http && !`${http}${body}`.includes('$record'))))
      refuse('read', '"read" needs a client that writes $record');
    const texts = { http, postgresql, connect, write, read };
    const [key] = Object.entries(texts).find(([, text = '']) => usesServer(text)) ?? [];
    if (servers && !key) refuse('servers', 'neither the requests nor "read" use $server');
    if (!servers && key) refuse(key, '$server needs the key "servers"');
    // The client logs each ping one interval later, and would seem to have stalled.
    if (ping && (client.intervalSeconds ?? 0) > 1) refuse('intervalSeconds', 'expected at most 1');
  });

const serviceSchema = z
  .strictObject({
    unit: text.optional(),
    process: text.max(15, 'Linux shortens a process name to 15 characters').optional(),
    on: z.enum(['active', 'nodes']).default('active'),
    port: z.int().min(1).max(65_535).optional(),
  })
  .check(requireOneOf('unit', 'process'));

const targetSchema = createMachineSchema(...roles);

const stepSchema = z
  .strictObject({
    fault: z.enum(faultNames).optional(),
    ...Object.fromEntries(
      parameterNames.map((name) => [name, z.union([text, z.int()]).optional()]),
    ),
    run: text.optional(),
    on: targetSchema.optional(),
    revert: createMachineSchema(...roles, 'all').optional(),
    seconds: seconds.optional(),
    mayStop: z.boolean().optional(),
    movesService: z.boolean().optional(),
  })
  .check(requireOneOf('fault', 'run', 'revert'))
  .superRefine(({ fault, run, revert, ...others }, context) => {
    const { parameters = {} } = fault === undefined ? {} : getFaultKind(fault);
    const names = [...Object.keys(parameters), ...(revert === undefined ? ['on'] : [])];
    for (const name of names)
      if (!parameters[name]?.optional && !(name in others))
        context.addIssue(`this step also requires the key "${name}"`);
    const optional =
      revert === 'all' ? [] : ['seconds', 'mayStop', ...(run ? ['movesService'] : [])];
    for (const name of Object.keys(others))
      if (!names.includes(name) && !optional.includes(name))
        context.addIssue(`this step does not accept the key "${name}"`);
    if ('process' in parameters && 'unit' in others === 'process' in others)
      context.addIssue('expected exactly one of the keys unit, process');
  });

const trialSchema = z.strictObject({
  id: idSchema.max(35, 'expected at most 35 characters'),
  title: text,
  mayOverlap: z.boolean().optional(),
  steps: z.array(stepSchema).min(1),
});

/** The key that starts a scenario from the end of some lessons. */
export const fromSchema = z.strictObject({ course: idSchema, lessons: z.array(idSchema).min(1) });

export const scenarioFileSchema = z
  .strictObject({
    format: z.literal(LESSON_FORMAT),
    title: text,
    topology: z.optional(topologySchema),
    from: fromSchema.optional(),
    packages: z
      .array(z.strictObject({ on: machineSelectorSchema, install: packageList }))
      .default([]),
    outsideAccess: z
      .array(
        z
          .string()
          .regex(
            /^(\*\.)?([a-z0-9-]+\.)+[a-z][a-z0-9-]*$/,
            'expected a host name such as github.com or *.debian.org',
          ),
      )
      .default([]),
    files: z.array(fileSchema).default([]),
    setup: z.array(setupStepSchema).default([]),
    fenceDevice: z
      .strictObject({
        type: z.enum(['ideal', 'bmc']).default('ideal'),
        delaySeconds: z.number().min(0).max(20, 'fence_virt waits for only 30 s').default(3),
        sharesPower: z.boolean().default(true),
      })
      .prefault({}),
    minBootSeconds: z.int().positive().max(600).optional(),
    client: clientSchema,
    active: z
      .strictObject({
        address: z.ipv4('expected an IPv4 address').optional(),
        command: text.optional(),
        count: z.int().positive().optional(),
      })
      .refine(
        ({ address, command, count = 1 }) =>
          address ? !command && count === 1 : command || count > 1,
        'expected either the key "address", or "command" and "count"',
      ),
    services: z.array(serviceSchema).default([]),
    data: z
      .strictObject({
        path: z.string().regex(/^\//, 'expected an absolute path'),
        shared: z.boolean().default(false),
      })
      .optional(),
    switchover: text.optional(),
    healthy: text.optional(),
    repair: z.array(z.strictObject({ on: targetSchema, run: text })).default([]),
    expect: z.strictObject({
      maxOutageSeconds: seconds.positive(),
      maxFailbackSeconds: seconds.default(1),
      maxRecoverySeconds: seconds.positive().default(180),
      maxOverlapSeconds: seconds.optional(),
      maxFailedPercent: z.number().min(0).max(100).default(2),
    }),
    holdSeconds: seconds.optional(),
    defaultPlan: z.boolean().default(true),
    skip: z.array(text).default([]),
    trials: z.array(trialSchema).default([]),
    limits: z
      .array(
        z.strictObject({
          trials: z.array(idSchema).min(1),
          findings: z.array(z.enum(findingKinds)).min(1),
          maxLostWrites: z.int().positive().optional(),
          required: z.boolean().optional(),
          reason: text,
        }),
      )
      .default([]),
  })
  .check(requireOneOf('topology', 'from'))
  .refine(({ minBootSeconds = 0, expect }) => minBootSeconds < expect.maxRecoverySeconds, {
    path: ['minBootSeconds'],
    error: 'expected less than maxRecoverySeconds, which includes a boot',
  });

export type ScenarioFile = z.infer<typeof scenarioFileSchema>;

/** A sequence of faults. `mayOverlap` accepts any number of active nodes. */
export type ScenarioTrial = ScenarioFile['trials'][number];

/**
 * One step of a trial. A step with `fault` also has the parameters of that fault as keys. `mayStop`
 * accepts an outage from this step until the next recovery.
 */
export type ScenarioStep = ScenarioTrial['steps'][number];

/** Returns the parameters of a step's fault. */
export const getFaultParameters = (step: ScenarioStep): Record<string, string> =>
  Object.fromEntries(
    Object.entries(step).flatMap(([key, value]) =>
      parameterNames.includes(key) ? [[key, String(value)]] : [],
    ),
  );
