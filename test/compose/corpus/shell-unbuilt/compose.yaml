services:
  api: { build: ., ports: ['3000:3000'] }
  plain: { build: ., command: [worker.js] }
  wrapped: { build: ., entrypoint: [docker-entrypoint.sh], command: [node, worker.js] }
  site: { build: ., command: [npx, vite] }
