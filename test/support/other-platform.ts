import { vi } from 'vitest';

/**
 * Makes this process and its Node child processes report the given platform, until mocks and
 * stubbed environment variables are restored.
 */
export function mockPlatform(platform: NodeJS.Platform): void {
  vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
  vi.stubEnv('NODE_OPTIONS', getPlatformNodeOptions(platform));
}

/** Returns a NODE_OPTIONS value that makes Node report the given platform. */
export const getPlatformNodeOptions = (platform: string): string =>
  `--import=data:text/javascript,Object.defineProperty(process,'platform',{value:'${platform}'})`;
