import vue from '@vitejs/plugin-vue';
import { defineConfig } from 'vite';

/** The gateway that `npm run dev` uses. */
const gateway = 'http://127.0.0.1:8080';

export default defineConfig({
  plugins: [vue()],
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
