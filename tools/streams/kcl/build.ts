/**
 * Builds each Java program once. Maven downloads the dependencies (pom.xml), and javac compiles
 * java/. The result is cached next to the pinned servers, in a folder named after the hash of its
 * sources.
 */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, globSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cacheDir } from '@windlass/testkit';

const run = promisify(execFile);
const sourceDir = import.meta.dirname;

/** The folders of java/ for each program. Its name is a profile of pom.xml. */
const programs = {
  kcl3: ['worker', 'v3'],
  kcl2: ['worker', 'v2'],
  dynamodb: ['dynamodb'],
} as const;

type JavaProgram = keyof typeof programs;

export type BuiltProgram = {
  readonly classPath: string;
  /** Folder with native libraries from the dependencies. */
  readonly libraryPath: string;
};

/** A first build downloads 200 MB. */
const buildDeadlineMs = 20 * 60_000;
/** Maven prints a lot. */
const outputBytesMax = 16 * 1024 * 1024;

/** @throws Error with the output of Maven or javac, which are only needed for this */
export async function buildJava(program: JavaProgram): Promise<BuiltProgram> {
  const folder = join(cacheDir(), `kcl-${sourcesHash()}`, program);
  if (!existsSync(folder)) await buildInto(program, folder);
  const libraryPath = join(folder, 'lib');
  return { classPath: [join(folder, 'classes'), join(libraryPath, '*')].join(':'), libraryPath };
}

/** Builds in a temporary folder and renames it, so that concurrent builds are safe. */
async function buildInto(program: JavaProgram, folder: string): Promise<void> {
  const building = `${folder}.building-${process.pid}`;
  const lib = join(building, 'lib');
  mkdirSync(lib, { recursive: true });
  try {
    process.stdout.write(`building ${program} with Maven and javac, once\n`);
    const pom = join(sourceDir, 'pom.xml');
    const copying = ['dependency:copy-dependencies', `-DoutputDirectory=${lib}`];
    await tool('mvn', ['-B', '-q', '-f', pom, '-P', program, ...copying]);
    const sources = programs[program].flatMap(javaFiles);
    const classes = join(building, 'classes');
    // Ignores the annotation processors of the dependencies.
    await tool('javac', ['-proc:none', '-d', classes, '-cp', join(lib, '*'), ...sources]);
    if (!existsSync(folder)) renameSync(building, folder);
  } finally {
    rmSync(building, { recursive: true, force: true });
  }
}

async function tool(command: string, args: readonly string[]): Promise<void> {
  try {
    await run(command, [...args], { timeout: buildDeadlineMs, maxBuffer: outputBytesMax });
  } catch (error) {
    const output =
      error instanceof Error && 'stdout' in error
        ? `${error.message}\n${String(error.stdout)}`
        : '';
    throw new Error(`${command} failed; Java 25 or later and Maven are needed\n${output}`, {
      cause: error,
    });
  }
}

function javaFiles(folder: string): readonly string[] {
  return globSync(`java/${folder}/*.java`, { cwd: sourceDir })
    .map((file) => join(sourceDir, file))
    .toSorted();
}

function sourcesHash(): string {
  const hash = createHash('sha256');
  for (const file of [join(sourceDir, 'pom.xml'), ...javaFiles('*')]) {
    hash.update(`${file.slice(sourceDir.length)}\0`).update(readFileSync(file));
  }
  return hash.digest('hex').slice(0, 16);
}
