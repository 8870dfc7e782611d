services:
  cache:
    image: redis:7
  web:
    image: registry.example.com/team/own-image:1.2
    ports: ['8080:8080']
