import type { LabVariables } from '../../lab/state/variables.ts';
import { formatSuggestion } from './suggest.ts';

/** Receives a template error, with its offset in the text and the text that caused it. */
export type ReportTemplateError = (message: string, offset: number, excerpt: string) => void;

/**
 * The placeholder for the active node. The loader keeps it, and a drill expands it when it runs.
 */
export const ACTIVE_NODE = '{{active}}';

/**
 * Stands for the halab command in lesson text, as in `{{halab}} shell node1`. Its value depends on
 * the lab's name and on how halab was started, so the loader and the course cache keep it as it is.
 */
export const HALAB_PLACEHOLDER = '{{halab}}';

/** Variables that are expanded after loading, each with the only places where it may be used. */
const placeholderScopes: ReadonlyMap<string, string> = new Map([
  [ACTIVE_NODE, 'the `fault` of a drill'],
  [HALAB_PLACEHOLDER, "lesson.md and a lesson's hints and takeaways"],
]);

/**
 * Replaces each `{{name}}` in course text with the value of that variable, such as an IP address of
 * the lab. Calls the `report` callback if a variable is unknown or lacks its closing braces.
 * Control characters are also reported, because they would be unsafe to print.
 * @param allowedPlaceholders Placeholders such as `{{halab}}` that are valid in this text but are
 * expanded later. They are left unchanged.
 */
export function expandTemplate(
  text: string,
  variables: LabVariables,
  allowedPlaceholders: readonly string[],
  report: ReportTemplateError,
): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: this pattern detects them
  const control = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f-\u009f]/.exec(text);
  if (control !== null) {
    const code = control[0].charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
    report(
      `control characters are not allowed in a course; found U+${code}`,
      control.index,
      control[0],
    );
  }
  // Without closing braces, the match extends to the end of the line.
  const variable = /\{\{[^\n]*?(\}\}|(?=\n|$))/g;
  return text.replace(variable, (placeholder, closing: string, offset: number) => {
    if (closing === '') {
      const excerpt = placeholder.slice(0, 30);
      report(
        `the variable "${excerpt}" is not closed; expected {{name}} on one line`,
        offset,
        excerpt,
      );
      return placeholder;
    }
    const name = placeholder.slice(2, -2).trim();
    const normalized = `{{${name}}}`;
    const scope = placeholderScopes.get(normalized);
    if (scope !== undefined) {
      if (!allowedPlaceholders.includes(normalized))
        report(`${normalized} can be used only in ${scope}`, offset, placeholder);
      return normalized;
    }
    if (Object.hasOwn(variables, name)) return variables[name] ?? '';
    const names = Object.keys(variables);
    report(
      `unknown variable {{${name}}}; expected one of ${names.join(', ')}${formatSuggestion(name, names)}`,
      offset,
      placeholder,
    );
    return placeholder;
  });
}
