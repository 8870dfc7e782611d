// Requests a presigned URL that no program has signed, and prints the status.
const date = new Date().toISOString().replace(/[-:]|\.\d+/g, '');
const query = `X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Date=${date}&X-Amz-Expires=60&X-Amz-Credential=id/20240101/us-east-1/s3/aws4_request&X-Amz-SignedHeaders=host&X-Amz-Signature=00`;
require('node:http').get(`http://cloud/files/a?${query}`, (response) => console.log(response.resume().statusCode));
