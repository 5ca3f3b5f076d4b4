import vue from '@vitejs/plugin-vue';
import { defineConfig, type Plugin } from 'vite';

/** The gateway that `npm run dev` uses. */
const gateway = 'http://127.0.0.1:8080';

/** The web UI only validates answers with the API's schemas, so their descriptions would be a needless download. */
const withoutSchemaDescriptions: Plugin = {
  name: 'without-schema-descriptions',
  apply: 'build',
  enforce: 'pre',
  transform: (code, id) =>
    /services\/contract\/src\/(?:routes|schemas)\b/.test(id)
      ? { code: code.replaceAll(/\bdescription:\s*'(?:[^'\\\n]|\\.)*'/g, "description: ''"), map: null }
      : null,
};

/** Only a node decides how a finding ends. These hooks of the kinds would bring the codecs of records into the download. */
const withoutEndsOfFindings: Plugin = {
  name: 'without-ends-of-findings',
  apply: 'build',
  enforce: 'pre',
  transform: (code, id) =>
    /services\/monitor\/.*\/kinds\.[jt]s$/.test(id)
      ? { code: code.replaceAll(/\b(?:endOf|awaitedNodesOf): \w+,/g, ''), map: null }
      : null,
};

export default defineConfig({
  plugins: [vue(), withoutSchemaDescriptions, withoutEndsOfFindings],
  // Relative, because a proxy may serve the page under a path prefix that the gateway does not know.
  base: './',
  build: {
    license: { fileName: 'bundle-licenses.md' },
    // Inlined assets would need `data:` in the content security policy.
    assetsInlineLimit: 0,
    // For vis-network, which is loaded only with the graph.
    chunkSizeWarningLimit: 700,
    // On a busy computer, the bundler would warn about the time of its plugins, which a user cannot change.
    rolldownOptions: { checks: { bundlerTimings: false } },
  },
  server: { proxy: { '/v1': { target: gateway, ws: true } } },
});
