import { describe, expect, it } from 'vitest';
import { commandNames } from '../../../src/cli/commands/define/index.ts';
import { byNpm, labInCommands } from '../../../src/cli/terminal/which-lab.ts';

const inDemo = (text: string): string => labInCommands(text, 'demo');

describe('labInCommands', () => {
  it.each([
    ['Next: halab up', 'Next: halab --lab demo up'],
    ['Carry on: halab --yes reset', 'Carry on: halab --lab demo --yes reset'],
    ['halab destroy, then halab up', 'halab --lab demo destroy, then halab --lab demo up'],
    [
      'Log in: halab shell node1. Learn: halab',
      'Log in: halab --lab demo shell node1. Learn: halab --lab demo',
    ],
    ['(halab checkpoint list)', '(halab --lab demo checkpoint list)'],
  ])('names the lab in %j', (text, typeable) => {
    expect(inDemo(text)).toBe(typeable);
    expect(inDemo(typeable), 'once only').toBe(typeable);
  });

  it.each([
    'halab doctor --fix',
    'halab destroy --all',
    'halab destroy --lab other',
    'halab box build',
    'another halab is at work',
    'This computer can run halab upright.',
  ])('leaves %j alone', (text) => {
    expect(inDemo(text)).toBe(text);
  });

  it('leaves one alone that a line break has parted from its lab', () => {
    expect(inDemo('See: halab\n    --lab demo status')).toBe('See: halab\n    --lab demo status');
  });

  it('says nothing of the default lab', () => {
    expect(labInCommands('Next: halab up', 'default')).toBe('Next: halab up');
  });
});

describe('byNpm', () => {
  it.each(commandNames)('knows the command %s', (name) => {
    expect(byNpm(`Next: halab ${name}`)).toBe(`Next: npm start -- ${name}`);
  });

  it.each([
    ['Begin at any time with: halab', 'Begin at any time with: npm start'],
    ['Carry on with: halab --lab demo', 'Carry on with: npm start -- --lab demo'],
    ['halab --lab demo --yes reset', 'npm start -- --lab demo --yes reset'],
    ['halab --help lists the commands', 'npm start -- --help lists the commands'],
    ['halab destroy --all, then: halab.', 'npm start -- destroy --all, then: npm start.'],
  ])('has %j typed by npm', (text, typeable) => {
    expect(byNpm(text)).toBe(typeable);
  });

  it.each(['another halab is at work', 'halab checks it', "alias halab='node main.js'"])(
    'leaves %j alone',
    (text) => {
      expect(byNpm(text)).toBe(text);
    },
  );
});
