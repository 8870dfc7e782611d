FROM node:22
WORKDIR /app
COPY . .
CMD ["./entry.sh"]
