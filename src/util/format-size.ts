/** Formats the size of a file or a download in decimal units, such as "412 MB" or "1.25 GB". */
export function formatBytes(bytes: number): string {
  const megabytes = Math.round(bytes / 1e6);
  return megabytes < 1000 ? `${megabytes} MB` : `${Number((bytes / 1e9).toFixed(2))} GB`;
}

/** Formats the memory or disk space of VMs, which is configured in MiB, such as "1.5 GiB". */
export const formatGiB = (sizeMiB: number): string => `${(sizeMiB / 1024).toFixed(1)} GiB`;
