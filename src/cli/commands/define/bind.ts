import type { ExitCode } from '../../../util/errors.ts';
import type { GlobalOptions } from '../../context.ts';

/**
 * A command's implementation. It receives the global options, then its arguments and options. If it
 * returns no exit code, the command has succeeded.
 */
export type Handler<Inputs extends unknown[] = unknown[]> = (
  global: GlobalOptions,
  ...inputs: Inputs
) => Promise<ExitCode> | Promise<void>;

/**
 * Resolves to `unknown` if two types have the same keys. Otherwise it resolves to a type that no
 * function matches, and that names the differing keys in the compiler's error. Assignability alone
 * would accept an optional option that only one side knows.
 */
type SameKeys<A, B> = [keyof A, keyof B] extends [keyof B, keyof A]
  ? unknown
  : { mismatchedOptions: Exclude<keyof A | keyof B, keyof A & keyof B> };

/** The type of a handler that fits what commander passes: arguments, options and the command. */
type FittingHandler<Passed, Inputs extends unknown[]> = Passed extends [
  ...infer Args,
  infer Options,
  unknown,
]
  ? Handler<[...Args, Options]> & SameKeys<Options, Inputs[Args['length']]>
  : never;

/**
 * Turns a function that imports a handler into a commander action, so that the handler is imported
 * only when its command runs. The call compiles only if the handler accepts the command's arguments
 * and declares exactly the command's options.
 */
export type Bind = <Passed extends unknown[], Inputs extends unknown[]>(
  load: (() => Promise<Handler<Inputs>>) & NoInfer<() => Promise<FittingHandler<Passed, Inputs>>>,
) => (...passed: Passed) => Promise<void>;
