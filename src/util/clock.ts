/** A duration as a clock shows it: "0:34", "1:02:03". */
export function clock(seconds: number): string {
  const whole = Math.max(0, Math.round(seconds));
  const two = (value: number): string => String(value).padStart(2, '0');
  const [hours, minutes] = [Math.floor(whole / 3600), Math.floor(whole / 60) % 60];
  return hours === 0
    ? `${minutes}:${two(whole % 60)}`
    : `${hours}:${two(minutes)}:${two(whole % 60)}`;
}

/** The time of day of a moment in a record, on this computer's clock. */
export const timeOfDay = (moment: string): string => new Date(moment).toLocaleTimeString('sv-SE');
