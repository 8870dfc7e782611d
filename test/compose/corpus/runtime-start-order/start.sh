sleep 5
exec node server.js
