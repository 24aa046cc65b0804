import syllabiFile from './syllabi.json' with { type: 'json' };

/** A public list of objectives, in halab's own words. */
export interface Syllabus {
  readonly title: string;
  /** Says which edition of the list this is, in complete sentences. */
  readonly edition: string;
  readonly url: string;
  readonly sections: readonly SyllabusSection[];
}

export interface SyllabusSection {
  readonly title: string;
  readonly weight: number;
  /** Empty if the subject is out of halab's scope. The weight still counts towards the total. */
  readonly objectives: readonly {
    readonly tag: string;
    readonly title: string;
    /** The part of the objective that no built-in task checks. */
    readonly gap?: string;
  }[];
}

export const syllabi: readonly Syllabus[] = syllabiFile;

export const syllabusTags = syllabi
  .flatMap(({ sections }) => sections)
  .flatMap(({ objectives }) => objectives.map(({ tag }) => tag));
