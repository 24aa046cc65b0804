import { join } from 'node:path';
import * as z from 'zod';
import { createStubLab, type Lab, type LabState } from '../../lab/state/lab.ts';
import { defaultLayout, type Topology } from '../../lab/state/topology.ts';
import { topologySchema } from '../../lab/state/topology-schema.ts';
import { getLabVariables } from '../../lab/state/variables.ts';
import { getCourseDir } from '../model/courses.ts';
import { type Diagnostic, LessonError } from '../yaml/diagnostic.ts';
import { YamlFile } from '../yaml/yaml-file.ts';
import { readValidTopology } from './lint/topology.ts';

/**
 * Returns the topology that the course in a directory declares, or else the default topology.
 * @throws LessonError if course.yaml is unreadable or its topology is invalid.
 */
export function readCourseTopology(dir: string): Topology {
  const diagnostics: Diagnostic[] = [];
  const variables = getLabVariables(defaultLayout);
  const yaml = new YamlFile(join(dir, 'course.yaml'), variables, { diagnostics });
  const file = yaml.read(z.looseObject({ topology: z.optional(topologySchema) }));
  const topology = file && readValidTopology(yaml);
  if (topology === null) throw new LessonError(dir, diagnostics);
  return topology;
}

/**
 * Creates a `Lab` object with the machines of a course, without writing files or creating VMs.
 * @throws HalabError (exit 2) if the course does not exist or its topology is invalid.
 */
export const createCourseStubLab = (
  labName: string,
  course: string,
  overrides: Partial<LabState> = {},
): Lab =>
  createStubLab(labName, {
    ...overrides,
    course,
    topology: readCourseTopology(getCourseDir(course)),
  });
