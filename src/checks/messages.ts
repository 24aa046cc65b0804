import { halabCommand } from '../util/halab-command.ts';

/** A value that survives `JSON.stringify`, which drops properties that are undefined. */
export type Json = string | number | boolean | null | readonly Json[] | MessageData;

/** The facts that a message reports, such as machine names, resource IDs and values. */
export type MessageData = { readonly [key: string]: Json | undefined };

/** Shorthand for message data whose fields are all strings. */
export type Strings<Key extends string> = Readonly<Record<Key, string>>;

/** A statement about the cluster, as a code and data. `formatMessage` turns it into English. */
export type Message = {
  /** A stable identifier of the form `topic.kebab-case`, such as `address.not-managed`. */
  readonly code: string;
  /** The facts. `related` holds further messages, such as the cause of a failure. */
  readonly data: MessageData & { readonly related?: readonly Message[] };
};

/** Helpers that a message template receives in addition to its data. */
interface TemplateHelpers {
  /** Formats a message that is nested in the data. */
  readonly format: (message: Message) => string;
  /** Formats a halab command line for the lab that the message is about. */
  readonly halab: (args: string) => string;
}

type Template = (data: never, helpers: TemplateHelpers) => string;

/** The data argument of a template, or no argument if the template takes no data. */
type DataArgument<T extends Template> =
  Parameters<T> extends [infer Data extends MessageData, ...unknown[]] ? [data: Data] : [];

/** The templates of all loaded modules, by code. */
const catalog = new Map<string, Template>();

/**
 * Registers message templates, so that `formatMessage` can turn messages into English text. The
 * table maps each message code, such as "mount.missing", to its template.
 * @returns A type-safe function that creates a message. Its arguments are a code from the table and
 * the data for that code's template.
 * @throws Error if another table already defines one of the codes.
 */
export function defineMessages<Table extends Record<string, Template>>(table: Table) {
  for (const [code, template] of Object.entries(table)) {
    if (catalog.has(code))
      throw new Error(
        `Internal error: halab cannot load its check messages, because the message code ${code} is defined twice.`,
      );
    catalog.set(code, template);
  }
  return <Code extends keyof Table & string>(
    code: Code,
    ...[data]: DataArgument<Table[Code]>
  ): Message => ({ code, data: data ?? {} });
}

/**
 * Returns the English text of a message, followed by the text of its related messages. Message
 * templates are registered when their module is loaded. Therefore, call this function in the same
 * process that created the message.
 * @param labName The lab to name in any halab command that the text suggests.
 * @throws Error if no loaded module defines the message's code.
 */
export function formatMessage({ code, data }: Message, labName: string): string {
  const template = catalog.get(code);
  if (template === undefined)
    throw new Error(
      `Internal error: halab cannot display a check result, because the message code ${code} is not defined.`,
    );
  const format = (nested: Message): string => formatMessage(nested, labName);
  const text = template(data as never, { format, halab: (args) => halabCommand(labName, args) });
  return [text, ...(data.related ?? []).map(format)].join(' ');
}

/**
 * Returns only the `code` and `data` fields of a check result, without other fields such as
 * `status`. The returned message can be nested in another message.
 */
export const toMessage = ({ code, data }: Message): Message => ({ code, data });

/**
 * Returns a copy of a message with further messages attached in `data.related`. The attached
 * messages are printed after the main message, for example to explain its cause. Null arguments are
 * skipped.
 */
export function withRelated<T extends Message>(message: T, ...others: (Message | null)[]): T {
  const added = others.filter((other) => other !== null).map(toMessage);
  if (added.length === 0) return message;
  const related = [...(message.data.related ?? []), ...added];
  return { ...message, data: { ...message.data, related } };
}
