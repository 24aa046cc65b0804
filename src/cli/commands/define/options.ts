import { InvalidArgumentError, Option } from '@commander-js/extra-typings';
import { flavours } from '../../../course/model/flavours.ts';
import { machineMemoryMiB } from '../../../lab/state/topology.ts';

export const jsonOption = () => new Option('--json', 'print the result as JSON').default(false);

export const flavourOption = (description: string) =>
  new Option('--flavour <tool>', description).choices(flavours);

export const machinesOption = () =>
  new Option(
    '--machines <count>',
    'number of VMs, if the course has optional ones (default: all)',
  ).argParser(parsePositiveInteger);

export function parsePositiveInteger(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1)
    throw new InvalidArgumentError('The value must be a positive integer.');
  return value;
}

/**
 * Parses the value of `--memory`, which sets the memory of each VM. The value is a number of MiB or
 * the preset "small". A number below the size of that preset is rejected, because no lesson has
 * been tested with less memory.
 */
function parseMemoryMiB(text: string): number {
  const smallMemoryMiB = machineMemoryMiB.small;
  const value = text === 'small' ? smallMemoryMiB : Number(text);
  if (!Number.isInteger(value) || value < smallMemoryMiB)
    throw new InvalidArgumentError(
      `The memory size must be "small" or a number of MiB that is at least ${smallMemoryMiB}.`,
    );
  return value;
}

export const memoryOption = () =>
  new Option(
    '--memory <MiB>',
    `memory of each VM in MiB, or "small" (${machineMemoryMiB.small} MiB) for a host with little memory`,
  ).argParser(parseMemoryMiB);

export function parsePort(text: string): number {
  const value = parsePositiveInteger(text);
  if (value > 65_535) throw new InvalidArgumentError('A port number must be at most 65535.');
  return value;
}

/**
 * Parses the value of `--shard`. For example, "2/3" splits the lessons into three parts and selects
 * the second.
 */
function parseShard(text: string): { readonly index: number; readonly count: number } {
  const [, index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.map(Number) ?? [];
  if (index < 1 || index > count)
    throw new InvalidArgumentError(
      '--shard must have the form INDEX/COUNT, with an INDEX from 1 to COUNT. For example, 1/2 tests the first of two parts.',
    );
  return { index, count };
}

export const shardOption = (items: string) =>
  new Option(
    '--shard <i/n>',
    `run only one part of the ${items}; for example, 1/2 runs the first of two parts`,
  ).argParser(parseShard);

export const boxOption = () =>
  new Option(
    '--box <source>',
    'create the VMs from a prebuilt box: a file, a URL, or the address of a "halab box serve" server (an IP address or HOST:PORT)',
  );

export const acceleratorOption = () =>
  new Option(
    '--accelerator <name>',
    'how QEMU runs the VMs: with KVM, in software emulation (tcg), or accelerated if possible (auto, the default)',
  ).choices(['kvm', 'tcg', 'auto']);
