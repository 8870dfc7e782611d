FROM node:22
WORKDIR /srv/shop
COPY . .
CMD ["node", "server.js"]
