import { expect, it, vi } from 'vitest';
import {
  assessHost,
  ensureHostReady,
  findAccelerator,
  fixHost,
} from '../../../src/app/session/preflight.ts';
import { checkHost } from '../../../src/lab/host/check-host.ts';
import { checkKvm } from '../../../src/lab/host/kvm.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import { HalabError } from '../../../src/util/errors.ts';
import type { WorkEvent } from '../../../src/util/events.ts';
import { Interrupted } from '../../../src/util/interruption.ts';

vi.mock('../../../src/lab/host/check-host.ts', () => ({ checkHost: vi.fn() }));
vi.mock('../../../src/lab/host/kvm.ts', () => ({ checkKvm: vi.fn() }));
vi.mock('../../../src/lab/host/requirements/acceleration.ts', () => ({ canTestKvm: () => true }));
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

it('says so if it selects emulation because the KVM test timed out', async () => {
  const failure = { usable: false, method: 'kernel', reason: 'slow' } as const;
  const emit = vi.fn();
  vi.mocked(checkKvm).mockResolvedValue(failure);
  expect(await findAccelerator(createLab(), { emit })).toBe('tcg');
  expect(emit).not.toHaveBeenCalled();
  vi.mocked(checkKvm).mockResolvedValue({ ...failure, transient: 'timeout' });
  expect(await findAccelerator(createLab(), { emit })).toBe('tcg');
  expect(emit).toHaveBeenCalledWith(expect.objectContaining({ code: 'kvm-test-timeout' }));
});

it('reports Ctrl-C during the KVM test as an interruption', async () => {
  const signal = AbortSignal.abort();
  vi.mocked(checkHost).mockRejectedValue(signal.reason);
  vi.mocked(checkKvm).mockRejectedValue(signal.reason);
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
