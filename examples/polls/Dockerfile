FROM node:26-alpine
WORKDIR /app
COPY package.json ./
RUN npm pkg delete devDependencies && npm install
COPY *.js ./
CMD ["node", "api.js"]
