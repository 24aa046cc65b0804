import { vi } from 'vitest';

/** Has this process, and each Node that it starts, say that it runs on that system, until mocks and stubs are taken back. */
export function runAsOn(system: NodeJS.Platform): void {
  vi.spyOn(process, 'platform', 'get').mockReturnValue(system);
  vi.stubEnv('NODE_OPTIONS', nodeOptionsOn(system));
}

/** NODE_OPTIONS with which a Node says that it runs on that system. */
export const nodeOptionsOn = (system: string): string =>
  `--import=data:text/javascript,Object.defineProperty(process,'platform',{value:'${system}'})`;
