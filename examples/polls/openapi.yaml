openapi: 3.0.3
info: { title: Polls, version: '1' }
paths:
  /polls:
    get:
      responses: { '200': { description: All polls } }
    post:
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [question, choices]
              properties:
                question: { type: string, minLength: 1 }
                choices: { type: array, minItems: 2, items: { type: string } }
      responses: { '201': { description: The id of the new poll } }
  /polls/{id}:
    get:
      parameters: [{ name: id, in: path, required: true, schema: { type: integer } }]
      responses: { '200': { description: One poll } }
  /polls/{id}/votes:
    post:
      parameters: [{ name: id, in: path, required: true, schema: { type: integer } }]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [choice]
              properties:
                choice: { type: integer, minimum: 1 }
      responses: { '204': { description: The vote was counted } }
