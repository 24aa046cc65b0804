import { formatShellCommand } from './quote.ts';

/** Exit codes shared by all commands. */
export const ExitCode = {
  success: 0,
  /** A check or a drill failed. */
  failed: 1,
  /** Incorrect usage, such as an unknown option or lesson, or a prompt without a terminal. */
  usage: 2,
  /** The lab or the host failed. */
  error: 3,
  /** Interrupted by Ctrl-C (128 + SIGINT). */
  interrupted: 130,
} as const;

export type ExitCode = (typeof ExitCode)[keyof typeof ExitCode];

/**
 * An error for the user that says what happened, why, and what to type next. `main` prints it
 * without a stack trace and exits with its code. Any other error is reported as a bug in halab.
 */
export class HalabError extends Error {
  readonly exitCode: ExitCode;
  /** Why the error happened. May span several lines. */
  readonly reason: string | undefined;
  /** The next command to run, or an instruction. */
  readonly next: string | undefined;

  constructor(
    message: string,
    options: { reason?: string; next?: string; exitCode?: ExitCode; cause?: unknown } = {},
  ) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = 'HalabError';
    this.exitCode = options.exitCode ?? ExitCode.error;
    this.reason = options.reason;
    this.next = options.next;
  }
}

/** Creates a HalabError for incorrect usage (exit code 2). */
export function usageError(message: string, next?: string): HalabError {
  return new HalabError(message, {
    exitCode: ExitCode.usage,
    ...(next === undefined ? {} : { next }),
  });
}

const wrongFileTypeReasons = {
  ENOTDIR: 'The path, or one of its parent components, is not a directory',
  EISDIR: 'The path is a directory, but halab expects a file',
  ELOOP: 'The path is part of a symbolic link loop',
  ENAMETOOLONG: 'The path or one of its components is too long',
  ENXIO: 'The path is a pipe, a device or a socket, but halab expects a regular file',
} as const;

/** Returns true if a write failed because the disk is full or the quota is exceeded. */
export const isDiskFull = (error: unknown): boolean =>
  ['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '');

/**
 * Converts a file system error that the user can fix, such as a full disk or denied permission,
 * into a HalabError with advice. Returns null for any other error.
 */
export function explainFileSystemError(error: unknown): HalabError | null {
  if (!(error instanceof Error)) return null;
  const { code, path, syscall } = error as NodeJS.ErrnoException;
  if (syscall === 'uv_cwd')
    return new HalabError('The current directory no longer exists.', {
      reason: error.message,
      next: 'Change to an existing directory, then run the command again.',
      cause: error,
    });
  const pathLabel = path ?? 'a lab file';
  switch (code) {
    case 'ENOSPC':
    case 'EDQUOT':
      return new HalabError(
        code === 'ENOSPC' ? 'The disk is full.' : 'Your disk quota is exceeded.',
        {
          reason: `halab could not write ${pathLabel}. If the file already existed, its content is unchanged.`,
          next: 'Free some disk space, for example by deleting checkpoints, then run the command again.',
          cause: error,
        },
      );
    case 'EROFS':
      return new HalabError('halab cannot write to its data directory.', {
        reason: `The file system that holds ${pathLabel} is mounted read-only.`,
        next: 'Remount the file system read-write, or set HALAB_HOME to another directory.',
        cause: error,
      });
    case 'EACCES':
    case 'EPERM':
      return new HalabError(`You do not have permission to access ${pathLabel}.`, {
        reason:
          'The file or directory belongs to another user, or its permissions deny you access.',
        next:
          path === undefined
            ? 'Run halab as the user who created the lab, or set HALAB_HOME to another directory.'
            : `Check the owner and permissions of the path (ls -ld ${formatShellCommand([path])}), or set HALAB_HOME to another directory.`,
        cause: error,
      });
    case 'ENOTDIR':
    case 'EISDIR':
    case 'ELOOP':
    case 'ENAMETOOLONG':
    case 'ENXIO':
      return new HalabError(`halab cannot use ${pathLabel}.`, {
        reason: `${wrongFileTypeReasons[code]} (${error.message}).`,
        next: `Examine the path (ls -ld ${formatShellCommand([path ?? 'PATH'])}), or set HALAB_HOME to another directory.`,
        cause: error,
      });
    case 'EIO':
    case 'ESTALE':
    case 'EMFILE':
    case 'ENFILE':
      return new HalabError(`The host cannot read or write ${pathLabel} at the moment.`, {
        reason: error.message,
        next: 'Check for disk errors (dmesg) and the open file limit (ulimit -n), then run the command again.',
        cause: error,
      });
    default:
      return null;
  }
}

/**
 * Awaits an operation whose failure should only cause a warning. If the promise rejects with a
 * HalabError, passes the error's message and reason to `warn` and returns null. Other errors are
 * rethrown.
 */
export async function warnOnFailure<T>(
  promise: Promise<T>,
  warn: (text: string) => void,
): Promise<T | null> {
  try {
    return await promise;
  } catch (error) {
    if (!(error instanceof HalabError)) throw error;
    warn(`${error.message} ${error.reason ?? ''}`.trim());
    return null;
  }
}
