import assert from 'node:assert/strict';

/**
 * Replaces the generated sections of a Markdown page. A section starts with the line
 * `<!-- generated: NAME -->`, and ends with the line `<!-- end -->`.
 * @param sections The new text of each section, by name.
 * @throws AssertionError if the page lacks one of the sections.
 */
export function replaceSections(page: string, sections: Readonly<Record<string, string>>): string {
  return Object.entries(sections).reduce((text, [name, content]) => {
    const section = new RegExp(`(?<=^<!-- generated: ${name} -->\n).*?(?=^<!-- end -->$)`, 'ms');
    assert(section.test(text), `The page has no generated section "${name}".`);
    return text.replace(section, () => `\n${content}\n\n`);
  }, page);
}
