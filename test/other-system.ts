import { vi } from 'vitest';

/** Has this process, and each Node that it starts, say that it runs on that system, until mocks and stubs are taken back. */
export function runAsOn(system: NodeJS.Platform): void {
  vi.spyOn(process, 'platform', 'get').mockReturnValue(system);
  const code = `Object.defineProperty(process,'platform',{value:'${system}'})`;
  vi.stubEnv('NODE_OPTIONS', `--import=data:text/javascript,${code}`);
}
