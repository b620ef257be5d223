/**
 * Builds the Java programs with Maven (pom.xml) and javac, and installs moto with pip. Each result
 * is cached next to the pinned servers, in a folder named after the hash of the sources.
 */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, globSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cacheDir } from '@windlass/testkit';

const run = promisify(execFile);
const sourceDir = import.meta.dirname;
const pom = join(sourceDir, 'pom.xml');
const requirements = join(sourceDir, 'dynamodb/requirements.txt');

/** The folders of java/ for each program. Its name is a profile of pom.xml. */
const programs = {
  kcl3: ['worker', 'v3'],
  kcl2: ['worker', 'v2'],
} as const;

/** A first build downloads 200 MB. */
const buildDeadlineMs = 20 * 60_000;
/** Maven prints a lot. */
const outputBytesMax = 16 * 1024 * 1024;

/** Returns the class path. @throws Error with the output of Maven or javac */
export async function buildJava(program: keyof typeof programs): Promise<string> {
  const folder = await buildOnce(program, async (into) => {
    const lib = join(into, 'lib');
    const copying = ['dependency:copy-dependencies', `-DoutputDirectory=${lib}`];
    await runTool('mvn', ['-B', '-q', '-f', pom, '-P', program, ...copying]);
    const sources = programs[program].flatMap(javaFiles);
    const classes = join(into, 'classes');
    // Ignores the annotation processors of the dependencies.
    await runTool('javac', ['-proc:none', '-d', classes, '-cp', join(lib, '*'), ...sources]);
  });
  return [join(folder, 'classes'), join(folder, 'lib/*')].join(':');
}

/** Returns the folder for `PYTHONPATH`. @throws Error with the output of pip */
export function installMoto(): Promise<string> {
  return buildOnce('moto', (into) =>
    runTool('python3', ['-m', 'pip', 'install', '--no-deps', '--target', into, '-r', requirements]),
  );
}

/** Builds in a temporary folder and renames it, so that concurrent builds are safe. */
async function buildOnce(name: string, build: (into: string) => Promise<void>): Promise<string> {
  const folder = join(cacheDir(), `kcl-${sourcesHash()}`, name);
  if (existsSync(folder)) return folder;
  const building = `${folder}.building-${process.pid}`;
  mkdirSync(building, { recursive: true });
  try {
    process.stdout.write(`building ${name}, once\n`);
    await build(building);
    if (!existsSync(folder)) renameSync(building, folder);
  } finally {
    rmSync(building, { recursive: true, force: true });
  }
  return folder;
}

async function runTool(command: string, args: readonly string[]): Promise<void> {
  try {
    await run(command, [...args], { timeout: buildDeadlineMs, maxBuffer: outputBytesMax });
  } catch (error) {
    const output =
      error instanceof Error && 'stdout' in error
        ? `${error.message}\n${String(error.stdout)}`
        : '';
    throw new Error(`${command} failed. You need Java 25, Maven and Python 3.15.\n${output}`, {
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
  for (const file of [pom, requirements, ...javaFiles('*')]) {
    hash.update(`${file.slice(sourceDir.length)}\0`).update(readFileSync(file));
  }
  return hash.digest('hex').slice(0, 16);
}
