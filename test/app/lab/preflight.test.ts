import { expect, it, vi } from 'vitest';
import {
  assessHost,
  ensureHostReady,
  findAccelerator,
  fixHost,
} from '../../../src/app/lab/preflight.ts';
import { testAccelerator } from '../../../src/lab/host/accelerator.ts';
import { checkHost } from '../../../src/lab/host/check-host.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import { HalabError } from '../../../src/util/errors.ts';
import type { WorkEvent } from '../../../src/util/events.ts';
import { Interrupted } from '../../../src/util/interruption.ts';

vi.mock('../../../src/lab/host/check-host.ts', () => ({ checkHost: vi.fn() }));
vi.mock('../../../src/lab/host/accelerator.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  testAccelerator: vi.fn(),
}));
vi.mock('../../../src/lab/host/install.ts', () => ({
  installSoftware: () => Promise.reject(new HalabError('No sudo.')),
}));

const createLab = () => createStubLab('test');

it('continues with a note if a host check timed out', async () => {
  const found = '`vagrant --version` timed out after 120 s';
  vi.mocked(checkHost).mockResolvedValue([
    { id: 'vagrant', title: 'Vagrant', status: 'unknown', found, needed: 'Vagrant', fix: null },
  ]);
  const events: WorkEvent[] = [];
  await ensureHostReady(createLab(), {
    installMissing: false,
    emit: (event) => events.push(event),
    signal: new AbortController().signal,
  });
  expect(events).toEqual([
    {
      type: 'note',
      code: 'host-check-timeout',
      text: `The host requirement "Vagrant" could not be checked: ${found}. Continuing anyway.`,
    },
  ]);
});

it('tells how to get KVM even if the host cannot run the lab yet', async () => {
  const fix = { explanation: 'Join the kvm group.', packages: [], commands: ['sudo usermod'] };
  vi.mocked(checkHost).mockResolvedValue([
    { id: 'qemu', title: 'QEMU', status: 'missing', found: '', needed: '', fix: null },
    { id: 'acceleration', title: '', status: 'warning', found: 'No KVM', needed: '', fix },
  ]);
  const options = { installMissing: false, emit: vi.fn(), signal: new AbortController().signal };
  await expect(ensureHostReady(createLab(), options)).rejects.toThrow('cannot run the lab yet');
  expect(options.emit).toHaveBeenCalledWith(
    expect.objectContaining({ text: expect.stringContaining('kvm group.\nsudo usermod') }),
  );
});

it.each([
  ['usable', { complete: true, accelerator: 'tcg' }, 'kvm', []],
  ['unusable', { complete: true, accelerator: 'kvm' }, 'tcg', []],
  ['unknown', {}, 'tcg', ['accelerator-test-timeout']],
  ['unknown', { complete: true, accelerator: 'kvm' }, 'kvm', []],
  ['unknown', { requestedAccelerator: 'kvm' }, 'kvm', []],
] as const)('if KVM is %s, gives a lab with %j %s', async (status, state, accelerator, notes) => {
  vi.mocked(testAccelerator).mockResolvedValue({ accelerator: 'kvm', status, reason: 'why' });
  const emit = vi.fn();
  expect(await findAccelerator(createStubLab('test', state), { emit })).toBe(accelerator);
  expect(emit.mock.calls.map(([{ code }]) => code)).toEqual(notes);
});

it('says why a requested KVM does not work', async () => {
  const result = { accelerator: 'kvm', status: 'unusable', reason: 'no access' } as const;
  vi.mocked(testAccelerator).mockResolvedValue(result);
  const lab = createStubLab('test', { requestedAccelerator: 'kvm' });
  await expect(findAccelerator(lab, { emit: vi.fn() })).rejects.toMatchObject({
    reason: 'KVM is not usable, because no access.',
    next: expect.stringContaining('up --accelerator auto'),
  });
});

it('reports Ctrl-C during the KVM test as an interruption', async () => {
  const signal = AbortSignal.abort();
  vi.mocked(checkHost).mockRejectedValue(signal.reason);
  vi.mocked(testAccelerator).mockRejectedValue(signal.reason);
  await expect(assessHost(createLab(), signal)).rejects.toBeInstanceOf(Interrupted);
  expect(vi.mocked(checkHost).mock.lastCall?.[1].signal).toBe(signal);
  await expect(findAccelerator(createLab(), { emit: vi.fn(), signal })).rejects.toMatchObject({
    exitCode: 130,
  });
});

it('continues after a failed installation only if the software is optional', async () => {
  vi.mocked(checkHost).mockResolvedValue([]);
  const emit = vi.fn();
  const plan = {
    installer: 'apt',
    packages: ['mmdebstrap'],
    vagrant: null,
    unresolved: [],
  } as const;
  const fix = (isOptional: boolean) =>
    fixHost(createLab(), { ...plan, isOptional }, emit, new AbortController().signal);
  await expect(fix(false)).rejects.toThrow('No sudo.');
  expect(await fix(true)).toEqual([]);
  expect(emit).toHaveBeenCalledWith(expect.objectContaining({ code: 'optional-packages-skipped' }));
});
