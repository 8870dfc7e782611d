import 'reflect-metadata';
import {
  Body,
  Controller,
  Headers,
  HttpException,
  Module,
  Param,
  Post,
  Put,
  Query,
  ValidationPipe,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Type } from 'class-transformer';
import { IsNotEmpty, Length, Min, ValidateNested } from 'class-validator';
import { addPlayer, addTeam, closed, logIn, signUp } from '../handlers.cjs';

function reply([status, data]) {
  if (status >= 400) throw new HttpException(data, status);
  return data;
}

class Home {
  @Length(12, 14) town: string;
}

class Team {
  @IsNotEmpty() motto: string;
  @Min(70) league: number;
  @ValidateNested() @Type(() => Home) home: Home;
}

@Controller()
class Accounts {
  @Post('signup') signUp(@Body() body) {
    return reply(signUp({ body }));
  }
  @Post('login') logIn(@Body('email') email, @Body('password') password) {
    return reply(logIn({ body: { email, password } }));
  }
  @Put('/window') window() {
    return reply(closed());
  }
}

@Controller('teams')
class Teams {
  @Post() add(@Body() body: Team, @Headers() headers) {
    return reply(addTeam({ body, header: (name) => headers[name] }));
  }
  @Post(':id/players') addPlayer(@Param('id') id, @Query() query, @Headers() headers) {
    return reply(addPlayer({ id, query: (name) => query[name], header: (name) => headers[name] }));
  }
}

@Module({ controllers: [Accounts, Teams] })
class Application {}

const app = await NestFactory.create(Application, { logger: false });
app.useGlobalPipes(new ValidationPipe({ transform: true, whitelist: true, disableErrorMessages: true }));
await app.setGlobalPrefix('api').enableVersioning({ type: 0, defaultVersion: '1' }).listen(3000);
