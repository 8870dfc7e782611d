services:
  edge:
    image: nginx
    ports: ['80:80']
    volumes: ['./nginx.conf:/etc/nginx/conf.d/default.conf']
  api:
    build: .
    restart: always
    deploy: { replicas: 2 }
    environment: { PUBLIC_URL: 'http://edge/', SMTP_HOST: smtp.example.com, SMTP_PORT: 587 }
