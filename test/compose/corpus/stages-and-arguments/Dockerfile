ARG BASE=node:22
FROM ${BASE} AS Base
WORKDIR /app
COPY . .
CMD ["npm", "run", "dev"]

FROM base AS tools
ARG NODE_ENV=development

FROM base AS release
ARG REGION
ENV NODE_ENV=${NODE_ENV:-production} \

    ZONE=${REGION:+$REGION-1}
ADD https://example.com/rates.json rates.json
ENTRYPOINT ["node", "server.js"]
