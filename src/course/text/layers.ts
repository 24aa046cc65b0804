import { type Flavour, flavours } from '../model/flavours.ts';

// Selects what a learner sees of a lesson's text. The web page imports this module, so it must not
// depend on Node.

/** Starts the optional rest of an introduction, a task, a drill, a debrief or a summary. */
export const DETAIL_MARKER = '<!-- detail -->';

const flavourMarker = new RegExp(`^<!-- (${flavours.join('|')}) -->\\n`, 'm');
const flavourSections = new RegExp(
  `${flavourMarker.source}([\\s\\S]*?)(?:^<!-- end -->\\n?|(?![\\s\\S]))`,
  'gm',
);

/** Returns whether a text differs between the users of pcs and crmsh. */
export const dependsOnFlavour = (markdown: string): boolean => flavourMarker.test(markdown);

/**
 * Keeps the sections for one tool. Such a section starts at `<!-- pcs -->` or `<!-- crmsh -->`, and
 * ends at the other tool's marker, at `<!-- end -->` or at the end of the text.
 * @param flavour Null keeps the sections for both tools, and labels them.
 */
export const selectFlavour = (markdown: string, flavour: Flavour | null): string =>
  markdown.replace(flavourSections, (_, first: string, content: string) => {
    // The names of the tools and their texts alternate.
    const pieces = [first, ...content.split(flavourMarker)];
    const texts = pieces.map((text, index) => {
      const tool = pieces[index - 1];
      if (index % 2 === 0) return '';
      if (flavour === null) return `\n*With ${tool}:*\n\n${text}\n`;
      return tool === flavour ? text : '';
    });
    return texts.join('');
  });

/** Splits a text into what every learner reads, and what is shown under "More detail". */
export function splitDetail(markdown: string): { main: string; detail: string } {
  const [main = '', detail = ''] = markdown.split(new RegExp(`^${DETAIL_MARKER}$`, 'm'));
  return { main: main.trim(), detail: detail.trim() };
}

/** Returns the goal with which a task's text starts: a paragraph, and a list if one follows. */
export function extractGoal(markdown: string): string {
  const [paragraph = '', next = ''] = splitDetail(markdown).main.split(/\n\n+/);
  return /^(-|\d+\.) /.test(next) ? `${paragraph}\n\n${next}` : paragraph;
}
