// SPDX-License-Identifier: Apache-2.0
// Makes a website of the project's Markdown files. Paths and links stay as in the repository.
import { readFileSync } from 'node:fs'
import { posix } from 'node:path'
import { defineConfig } from 'vitepress'

const read = file => readFileSync(new URL(`../../../${file}`, import.meta.url), 'utf8')
const repository = read('pom.xml').match(/<repository.url>(.+)</)[1]
const icon = read('modules/console/src/main/resources/io/holdfast/console/page/icon.svg')
const asIndex = path => path.replace(/README\.md\b/, 'index.md')

// Each section of docs/README.md is a group.
const sidebar = read('docs/README.md').split('\n## ').slice(1).map(section => ({
  text: section.split('\n')[0],
  items: Array.from(section.matchAll(/\[(.+?)\]\((.+?)\)/g), ([, text, path]) => ({
    text,
    link: posix.join('/docs', asIndex(path)),
  })),
}))

// Links to files that are no pages lead to the repository.
function mendLinks({ env, tokens }) {
  const links = tokens.flatMap(token => token.children ?? []).filter(token => token.type === 'link_open')
  for (const link of links) {
    const target = link.attrGet('href')
    if (/^(#|[a-z]+:)/.test(target)) continue
    const file = posix.join(posix.dirname(env.relativePath), target)
    link.attrSet('href', /\.md(#|$)/.test(target) ? asIndex(target) : `${repository}/blob/HEAD/${file}`)
  }
}

// As GitHub makes them, so that one link works in both places.
const anchorOf = heading => heading.toLowerCase().replace(/[^\p{L}\p{N} _-]/gu, '').replaceAll(' ', '-')

export default defineConfig({
  title: 'Holdfast',
  description: 'An event store for the JVM, on Apache Pekko and Apache Cassandra',
  head: [['link', { rel: 'icon', href: `data:image/svg+xml,${encodeURIComponent(icon)}` }]],
  srcDir: '../..',
  srcExclude: ['**/target/**'],
  outDir: '../../target/site',
  cacheDir: '../../target/site-cache',
  rewrites: asIndex,
  markdown: {
    anchor: { slugify: anchorOf },
    languageAlias: { hocon: 'properties' },
    config(md) {
      md.core.ruler.push('mend-links', mendLinks)
      const fence = md.renderer.rules.fence
      md.renderer.rules.fence = (tokens, index, ...others) =>
        tokens[index].info === 'mermaid'
          ? `<Diagram source="${md.utils.escapeHtml(tokens[index].content)}" />`
          : fence(tokens, index, ...others)
    },
  },
  vite: {
    plugins: [
      {
        // The pages are outside of this folder, where these packages would not be found.
        name: 'packages-of-this-folder',
        enforce: 'pre',
        resolveId: (id, importer, { ssr }) => (ssr && /^(vue|mermaid)(\/|$)/.test(id) ? { id, external: true } : null),
      },
    ],
  },
  themeConfig: {
    sidebar,
    outline: [2, 3],
    search: { provider: 'local' },
    socialLinks: [{ icon: 'github', link: repository }],
    editLink: { pattern: `${repository}/edit/main/:path` },
  },
})
