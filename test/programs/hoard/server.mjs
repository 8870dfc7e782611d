/** Holds ten megabytes, and a request to itself that never completes. */
import http from 'node:http';

process.hoard = Buffer.alloc(10e6);
http.createServer(() => console.log('asked')).listen(80, () => http.get('http://localhost/'));
