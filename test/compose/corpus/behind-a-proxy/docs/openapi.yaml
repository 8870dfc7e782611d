openapi: 3.0.3
info: { title: Shop, version: '1' }
paths:
  /:
    get:
      responses:
        '200': { description: The home page }
