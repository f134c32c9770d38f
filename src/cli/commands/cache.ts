/** `faultline cache`: lists or removes the images and prepared disks in the user's cache directory. */
import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { BadInputError, messageOf } from '../../core/errors.ts';
import { EXIT } from '../../core/verdict/verdict.ts';
import {
  bytesOf,
  clearImages,
  type ListedImage,
  limitBytes,
  listImages,
} from '../../deployments/images/eviction.ts';
import { shortDigest } from '../../deployments/images/layout.ts';
import { familiarReference } from '../../deployments/images/reference.ts';
import { cacheDirectory } from '../../deployments/sim/cache-directory.ts';
import { plural } from '../../text/format.ts';
import type { Command } from '../command.ts';

interface Contents {
  readonly images: readonly ListedImage[];
  readonly imageBytes: number;
  readonly disks: readonly { readonly name: string; readonly bytes: number }[];
  readonly diskBytes: number;
}

const NAME_COLUMNS = 12;
const SIZE_COLUMNS = 10;
const UNITS = ['KiB', 'MiB', 'GiB'] as const;

export const cache: Command = async (options, { terminal }) => {
  const directory = path.dirname(cacheDirectory('images'));
  const imageLimitBytes = limitBytes();
  const isClearing = options.flag('clear');
  const before = inCache(directory, contents);
  const after = isClearing ? inCache(directory, cleared) : before;
  const { images, imageBytes, disks, diskBytes } = after;
  const freedBytes = Math.max(0, before.imageBytes + before.diskBytes - imageBytes - diskBytes);
  if (isClearing) {
    terminal.out(`freed ${size(freedBytes)} in ${directory}`);
    if (images.length > 0)
      terminal.print([
        `kept ${plural(images.length, 'image')} that running commands use`,
        ...images.map(imageLine),
      ]);
  } else
    terminal.print([
      terminal.paint.in(directory, 'bold'),
      `${plural(images.length, 'image')}: ${size(imageBytes)} of at most ${size(imageLimitBytes)}`,
      ...images.map(imageLine),
      `${plural(disks.length, 'prepared disk')}: ${size(diskBytes)}`,
      ...disks.map(({ name, bytes }) => line(name, bytes)),
    ]);
  return {
    exitCode: EXIT.valid,
    json: {
      directory,
      images: images.map(imageJson),
      imageBytes,
      imageLimitBytes,
      preparedDisks: disks,
      freedBytes,
    },
  };
};

function inCache(directory: string, action: () => Contents): Contents {
  try {
    return action();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    throw new BadInputError('bad-cache', `cannot use the cache ${directory}: ${messageOf(error)}`, error);
  }
}

function contents(): Contents {
  const images = listImages();
  const prepared = cacheDirectory('prepared');
  const disks = (existsSync(prepared) ? readdirSync(prepared) : []).map((name) => ({
    name,
    bytes: statSync(path.join(prepared, name), { throwIfNoEntry: false })?.size ?? 0,
  }));
  const diskBytes = disks.reduce((sum, { bytes }) => sum + bytes, 0);
  return { images, imageBytes: bytesOf(images), disks, diskBytes };
}

function cleared(): Contents {
  clearImages();
  rmSync(cacheDirectory('prepared'), { recursive: true, force: true });
  return contents();
}

function imageJson(image: ListedImage): Record<string, unknown> {
  const { id, references, usedAtMs } = image;
  return { id, references, bytes: bytesOf([image]), usedAt: new Date(usedAtMs).toISOString() };
}

function imageLine(image: ListedImage): string {
  const day = new Date(image.usedAtMs).toISOString().split('T')[0];
  const names = image.references.map(familiarReference).join(', ');
  return `${line(shortDigest(image.id), bytesOf([image]))}  used ${day}  ${names}`.trimEnd();
}

function line(name: string, bytes: number): string {
  return `  ${name.slice(0, NAME_COLUMNS).padEnd(NAME_COLUMNS)} ${size(bytes).padStart(SIZE_COLUMNS)}`;
}

function size(bytes: number): string {
  const power = UNITS.findLastIndex((_, index) => bytes >= 1024 ** (index + 1)) + 1;
  return power === 0 ? `${bytes} B` : `${(bytes / 1024 ** power).toFixed(1)} ${UNITS[power - 1]}`;
}
