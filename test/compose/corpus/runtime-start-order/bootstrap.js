console.log('bootstrap');
