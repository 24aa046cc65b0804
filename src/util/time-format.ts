/** Formats a duration as "m:ss" or "h:mm:ss", rounded to seconds. Negative values give "0:00". */
export function formatDuration(seconds: number): string {
  const totalSeconds = Math.max(0, Math.round(seconds));
  const pad = (value: number): string => String(value).padStart(2, '0');
  const [hours, minutes] = [Math.floor(totalSeconds / 3600), Math.floor(totalSeconds / 60) % 60];
  return hours === 0
    ? `${minutes}:${pad(totalSeconds % 60)}`
    : `${hours}:${pad(minutes)}:${pad(totalSeconds % 60)}`;
}

/** Formats an ISO 8601 timestamp as "HH:MM:SS" in the host's time zone. */
export const formatTimeOfDay = (timestamp: string): string =>
  new Date(timestamp).toLocaleTimeString('sv-SE');
