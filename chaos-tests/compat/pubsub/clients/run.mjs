// Runs each function that the files in the arguments export as a test, with a project of its own. Several run at once, because most wait.
import { describe, it } from 'node:test';
import { Project } from './project.mjs';

const files = await Promise.all(process.argv.slice(2).map((file) => import(`./${file}`)));

describe('Pub/Sub', { concurrency: 6 }, () => {
  for (const [name, test] of files.flatMap(Object.entries)) {
    it(name, async () => {
      const project = new Project(name.toLowerCase());
      try {
        await test(project);
      } finally {
        await project.close();
      }
    });
  }
});
